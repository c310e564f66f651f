/** Tests how the command reports the tracer's limits, and how it ends. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import {
  compiled,
  folderWith,
  isAlive,
  lineIn,
  read,
  testWithC,
  until,
} from "@glomers/test-support/system";
import { assertMentions, needs } from "@glomers/test-support";

const RUN_SH = fileURLToPath(new URL("../../../../../run.sh", import.meta.url));

/**
 * Starts `simulate` with a scenario of `syscalls.c`.
 *
 * @param launcher a command that runs the simulator
 */
function start(
  folder: string,
  scenario: string,
  launcher: readonly string[] = [],
): Deno.ChildProcess {
  const [command, ...args] = [
    ...launcher,
    RUN_SH,
    ..."simulate -w echo --node-count 1 --time-limit 1".split(" "),
    "--seeds=1",
    `--env=MARKER=${folder}/marker`,
    "--bin",
    compiled("syscalls"),
    "--",
    scenario,
  ];
  return new Deno.Command(command, {
    args,
    cwd: folder,
    env: { TMPDIR: folder },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
}

async function simulate(scenario: string, launcher?: readonly string[]) {
  using folder = folderWith({});
  const { code, stdout, stderr } = await start(folder.path, scenario, launcher)
    .output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

for (
  const [limit, scenario, cause] of [
    ["a busy loop", "spin", "busy loop"],
    ["a loop that polls the clock", "poll-clock", "busy loop"],
    ["a loop with rare calls", "spin-with-calls", "busy loop"],
    ["a loop of faults", "fault-loop", "signals"],
    ["an unsupported blocking call", "flock", "system call flock"],
  ] as const
) {
  testWithC(`tracer: ${limit} exits with 2 and names the cause`, async () => {
    const { code, text } = await simulate(scenario);
    assert.equal(code, 2, text);
    assertMentions(text, cause, "node n0");
    assert.match(text, new RegExp(` test .*--bin .*-- ${scenario}`));
  }, needs("slow"));
}

for (
  const [scenario, exitCode, namesCall] of [
    ["needs-splice", 2, true],
    ["splice-or-hang", 2, true],
    ["probe-then-crash", 1, true],
    ["fallback-then-crash", 1, false],
  ] as const
) {
  testWithC(
    `tracer: a rejected call in ${scenario} exits with ${exitCode}`,
    async () => {
      const { code, text } = await simulate(scenario);
      assert.equal(code, exitCode, text);
      assert.equal(/vmsplice/.test(text), namesCall, text);
    },
    needs(scenario !== "needs-splice" && "slow"),
  );
}

/** Returns the IDs of the live processes that run `syscalls.c`. */
function tracedProcesses(): number[] {
  const prefix = `${compiled("syscalls")}\0`;
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name))
    .filter((pid) => read(`/proc/${pid}/cmdline`).startsWith(prefix));
}

for (const signal of ["SIGKILL", "SIGINT"] as const) {
  testWithC(`tracer: no traced process survives ${signal}`, async () => {
    using folder = folderWith({});
    const command = start(folder.path, "linger");
    await lineIn(`${folder.path}/marker`);
    const pids = tracedProcesses();
    command.kill(signal);
    const { success } = await command.output();
    assert.equal(success, false);
    assert.equal(pids.length, 2);
    await until("the traced processes have ended", () => !pids.some(isAlive));
  }, needs(signal === "SIGINT" && "slow"));
}

testWithC("tracer: a run works under Docker's seccomp profile", async () => {
  const launcher = [compiled("container"), "docker"];
  const { code, text } = await simulate("exec-in-thread", launcher);
  assert.equal(code, 0, text);
}, needs("slow"));

testWithC("tracer: a system that forbids ptrace exits with 2", async () => {
  const launcher = [compiled("container"), "no-ptrace"];
  const { code, text } = await simulate("poll", launcher);
  assert.equal(code, 2, text);
  assertMentions(text, "does not allow ptrace", "node n0");
  assert.match(text, / test .*--bin /);
}, needs("slow"));
