import assert from "node:assert/strict";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { needs, triedOf } from "@glomers/test-support";
import {
  signalGroup,
  startWatchdog,
} from "../../../hosts/process/groups/posix.ts";
import {
  childrenOf,
  isAlive,
  lineIn,
  splitArguments,
  until,
} from "@glomers/test-support/system";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const root = fileURLToPath(new URL("../../../../..", import.meta.url));
const node = (name: string) => `${root}dev/test_support/nodes/${name}`;

/** Runs a callback that can start workbench commands in an empty folder. */
async function withCommand(
  act: (context: {
    folder: string;
    start: (file: string, args: readonly string[]) => Deno.ChildProcess;
  }) => Promise<void>,
): Promise<void> {
  const folder = await Deno.makeTempDir();
  try {
    await act({
      folder,
      start: (file, args) =>
        new Deno.Command(Deno.execPath(), {
          args: [
            "run",
            ...LOCK_FLAGS,
            "--quiet",
            "--allow-all",
            "--config",
            `${root}deno.json`,
            `${root}${file}`,
            ...args,
          ],
          cwd: folder,
          stdin: "null",
          stdout: "piped",
          stderr: "piped",
        }).spawn(),
    });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Starts a run with one node, which writes its process IDs to a file. */
async function startNode(
  folder: string,
  start: (file: string, args: readonly string[]) => Deno.ChildProcess,
  name: string,
): Promise<{ workbench: Deno.ChildProcess; pids: number[] }> {
  const pidFile = `${folder}/pids`;
  const flags = `test -w echo --node-count 1 --bin ${node(name)} -- ${pidFile}`;
  const workbench = start("glomers.ts", splitArguments(flags));
  const pids = (await lineIn(pidFile)).split(" ").map(Number);
  return { workbench, pids };
}

/** Kills the workbench and waits until all of its processes have exited. */
async function killAndWait(
  workbench: Deno.ChildProcess,
  pids: readonly number[],
): Promise<void> {
  const allPids = [...new Set([...pids, ...childrenOf(workbench.pid)])];
  for (const pid of pids) assert.ok(isAlive(pid));
  workbench.kill("SIGKILL");
  await workbench.output();
  await until(`${allPids} are gone`, () => !allPids.some(isAlive));
}

Deno.test(
  "watchdog: a node that ignores signals does not outlive a killed workbench",
  needs("slow", "linux"),
  () =>
    withCommand(async ({ folder, start }) => {
      const { workbench, pids } = await startNode(folder, start, "stubborn.sh");
      await killAndWait(workbench, pids);
    }),
);

Deno.test(
  "watchdog: a stopped node does not outlive a killed workbench",
  needs("linux", "slow"),
  () =>
    withCommand(async ({ folder, start }) => {
      const { workbench, pids } = await startNode(folder, start, "stubborn.sh");
      Deno.kill(-pids[0], "SIGSTOP");
      await killAndWait(workbench, pids);
    }),
);

Deno.test(
  "watchdog: a node's children do not outlive a killed workbench",
  needs("slow", "linux"),
  () =>
    withCommand(async ({ folder, start }) => {
      const { workbench, pids } = await startNode(folder, start, "parent.sh");
      assert.equal(pids.length, 2);
      await killAndWait(workbench, pids);
    }),
);

Deno.test(
  "watchdog: a looping simulation does not outlive a killed workbench",
  needs("linux", "slow"),
  () =>
    withCommand(async ({ folder, start }) => {
      const program = `${folder}/loops.ts`;
      await Deno.writeTextFile(
        program,
        `export default () => { console.error("looping"); for (;;); };`,
      );
      const flags = `simulate -w echo --program ${program} --seeds 1 ` +
        "--seed-timeout 3600 --log-stderr";
      const workbench = start("glomers.ts", splitArguments(flags));
      const [shown, rest] = workbench.stderr.tee();
      for await (const text of shown.pipeThrough(new TextDecoderStream())) {
        if (text.includes("looping")) break;
      }
      const pids = childrenOf(workbench.pid);
      workbench.kill("SIGKILL");
      await Promise.all([
        rest.cancel(),
        workbench.stdout.cancel(),
        workbench.status,
      ]);
      assert.ok(pids.length >= 2);
      await until(`${pids} are gone`, () => !pids.some(isAlive));
    }),
);

Deno.test(
  "watchdog: only the groups that are still watched are killed",
  needs("linux"),
  async () => {
    const sleep = () =>
      new Deno.Command("sleep", { args: ["1000"], detached: true }).spawn();
    const [kept, forgotten] = [sleep(), sleep()];
    try {
      {
        await using watchdog = startWatchdog();
        for (const { pid } of [forgotten, kept]) watchdog.watch(pid);
        watchdog.forget(forgotten.pid);
      }
      const { signal } = await kept.status;
      assert.equal(signal, "SIGKILL");
      assert.ok(isAlive(forgotten.pid));
    } finally {
      forgotten.kill("SIGKILL");
      await forgotten.status;
    }
  },
);

Deno.test("watchdog: signaling a group of zombies is not an error", () => {
  const signalWith = (error: Error) => () =>
    signalGroup(123, "SIGKILL", () => {
      throw error;
    });
  assert.doesNotThrow(signalWith(new Deno.errors.PermissionDenied("EPERM")));
  assert.throws(signalWith(new TypeError("invalid signal")), TypeError);
});

const endless = {
  "glomers.ts": [
    `test -w echo --bin ${root}echo.ts --time-limit 3600`,
    `simulate -w echo --program ${root}echo.ts --seeds 1000000`,
  ],
  "dev/tools/soak.ts": ["--seeds 1000000"],
  "dev/tools/mutants.ts": ["--seeds 1000000"],
};
const codes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

const allSignals = ["SIGHUP", "SIGINT", "SIGTERM"] as const;

for (const [file, commands] of Object.entries(endless)) {
  // The tools handle all signals in the same way, so a sample is enough.
  const signals = file === "glomers.ts" ? allSignals : triedOf(allSignals);
  for (const flags of commands) {
    const name = file === "glomers.ts"
      ? splitArguments(flags)[0]
      : basename(file, ".ts");
    for (const signal of signals) {
      Deno.test(
        `${name}: ${signal} ends the command and all of its processes`,
        needs("linux", "slow"),
        () =>
          withCommand(async ({ start }) => {
            const workbench = start(file, splitArguments(flags));
            // Wait for the watchdog and for a node or a worker.
            await until(
              "the command has child processes",
              () => childrenOf(workbench.pid).length >= 2,
            );
            const pids = childrenOf(workbench.pid);
            workbench.kill(signal);
            const { code, signal: killedBy, stderr } = await workbench.output();
            assert.equal(killedBy, null);
            assert.equal(code, codes[signal], new TextDecoder().decode(stderr));
            assert.deepEqual(pids.filter(isAlive), []);
          }),
      );
    }
  }
}
