import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { resolve } from "node:path";
import { parseTestOptions } from "@glomers/cli/commands";
import { type TestResult } from "../../../run/test_result.ts";
import { runTest } from "@glomers/store/run";
import { isAlive, read, until } from "@glomers/test-support/system";
import { Interrupted } from "../../../run/lifecycle.ts";
import { assertMentions, needs } from "@glomers/test-support";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

function run(
  args: readonly string[],
  signal?: AbortSignal,
): Promise<TestResult> {
  return runTest(
    parseTestOptions([
      "-w",
      "echo",
      "--node-count",
      "1",
      "--time-limit",
      "1",
      ...args,
    ]),
    signal,
  );
}

const bad = (kind: string, signal?: AbortSignal) =>
  run(
    ["--bin", here("../../../../../dev/test_support/nodes/bad.sh"), "--", kind],
    signal,
  );

Deno.test({
  name: "processes: an echo node in another language is checked",
  ...needs("node"),
  async fn() {
    const result = await run([
      "--bin",
      here("../../../../../dev/test_support/nodes/echo.mjs"),
    ]);
    assert.equal(result.valid, true, result.explanation.join("\n"));
    assert.ok(result.operations > 0);
    assert.equal(result.net.servers.msgCount, 0);
    // There are two messages for init and two per operation.
    assert.equal(result.net.clients.msgCount, 2 + 2 * result.operations);
  },
});

Deno.test("processes: the run of a test stays out of the user's store", async () => {
  const { storePath } = await bad("exits");
  assert.notEqual(read(`${storePath}/results.json`), "");
  assert.ok(!storePath.startsWith(`${Deno.cwd()}/store/`), storePath);
});

Deno.test("processes: clients take turns", needs("slow", "node"), async () => {
  const { storePath } = await run([
    `--bin=${here("../../../../../dev/test_support/nodes/echo.mjs")}`,
    "--concurrency=200",
    "--rate=50",
  ]);
  const clients = read(`${storePath}/history.jsonl`).trim().split("\n")
    .map((line) => JSON.parse(line)).filter(({ type }) => type === "invoke")
    .map(({ process }) => process);
  assert.deepEqual(clients, [...clients.keys()]);
});

/** Asserts that a run ended with an error, and returns the error's text. */
function errorOf({ valid, findings, explanation }: TestResult): string {
  assert.equal(valid, false);
  assert.equal(findings[0].type, "error");
  return explanation[0];
}

Deno.test(
  "processes: a line that is not JSON is shown with the node's ID",
  needs("unix"),
  async () => {
    assertMentions(
      errorOf(await bad("garbage")),
      "n0",
      "JSON",
      "Hello, world!",
    );
  },
);

Deno.test(
  "processes: JSON that is not a message is shown with the expected form",
  needs("unix"),
  async () => {
    assertMentions(errorOf(await bad("envelope")), '{"src": "n0"}', "{src:");
  },
);

for (const kind of ["extra", "blank"]) {
  Deno.test(
    `processes: output that Maelstrom would reject ends the run (${kind})`,
    needs("unix"),
    async () => {
      assertMentions(errorOf(await bad(kind)), "n0", "stdout");
    },
  );
}

Deno.test("processes: a message may have any body", needs("unix"), async () => {
  // The node is not stopped for its message, so it reaches its `exit 3`.
  assertMentions(errorOf(await bad("odd")), "n0", 3);
});

Deno.test(
  "processes: a node that exits is reported with the end of its stderr",
  needs("unix"),
  async () => {
    assertMentions(errorOf(await bad("exits")), "n0", 3, "fatal error");
  },
);

Deno.test(
  "processes: a message to an unknown destination ends the run",
  needs("unix"),
  async () => {
    assertMentions(errorOf(await bad("nobody")), '"n77"');
  },
);

Deno.test(
  "processes: a message with another node's src ends the run",
  needs("unix"),
  async () => {
    assertMentions(errorOf(await bad("forged")), '"n1"');
  },
);

Deno.test(
  "processes: a flood ends the run",
  needs("slow"),
  async () => {
    assertMentions(errorOf(await bad("flood")), "n0");
  },
);

Deno.test("processes: the error for a missing binary includes its path", async () => {
  const bin = resolve("/no/such/node");
  assertMentions(errorOf(await run(["--bin", bin])), bin);
});

Deno.test(
  "processes: the error for a file that is not executable suggests chmod",
  needs("unix"),
  async () => {
    const bin = here("processes_test.ts");
    assertMentions(errorOf(await run(["--bin", bin])), "+x", bin);
  },
);

Deno.test(
  "processes: no child of a node survives an interrupted run",
  needs("linux"),
  async () => {
    const abort = new AbortController();
    const run = bad("family", abort.signal);
    const started = await findChildren("sleep 60");
    assert.ok(started.length > 0, "the node has children");
    abort.abort();
    const { valid, explanation } = await run;
    assert.equal(valid, "unknown");
    assert.deepEqual(explanation, [new Interrupted().message]);
    for (const pid of started) assert.ok(!isAlive(pid), `${pid} survived`);
  },
);

Deno.test(
  "processes: Ctrl-C ends a run with status 130 and an unknown verdict",
  needs("slow"),
  async () => {
    const cwd = Deno.makeTempDirSync();
    const workbench = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        ...LOCK_FLAGS,
        "--allow-all",
        here("../../../../../glomers.ts"),
        "test",
        "-w",
        "kafka",
        "--bin",
        here("../../../../../kafka.ts"),
        "--node-count",
        "1",
        "--rate",
        "50",
        "--log-net-send",
      ],
      cwd,
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const output = new Response(workbench.stdout).text();
    let log = "";
    for await (
      const text of workbench.stderr.pipeThrough(new TextDecoderStream())
    ) {
      // Interrupt after a send, so that a message is left that was never polled.
      if (!log.includes("send_ok") && (log += text).includes("send_ok")) {
        workbench.kill("SIGINT");
      }
    }
    assert.equal((await workbench.status).code, 130);
    const text = await output;
    assertMentions(text.replace(/\s+/g, " "), new Interrupted().message);
    const { valid, findings }: TestResult = JSON.parse(
      Deno.readTextFileSync(`${cwd}/store/latest/results.json`),
    );
    assert.equal(valid, "unknown");
    assert.deepEqual(findings.map(({ type }) => type), ["error"]);
    assert.doesNotMatch(text, /unseen/);
    Deno.removeSync(cwd, { recursive: true });
  },
);

/**
 * Waits until our nodes have two children that run a command, and returns their
 * PIDs.
 */
async function findChildren(command: string): Promise<number[]> {
  let pids: number[] = [];
  await until(`${command} runs twice`, () => {
    pids = [];
    for (const { name } of Deno.readDirSync("/proc")) {
      if (!/^\d+$/.test(name)) continue;
      const line = read(`/proc/${name}/cmdline`).replaceAll("\0", " ").trim();
      // Other processes may run the same command, so count only those in a
      // group that our node leads.
      const [, group] =
        /\) \S (?:\d+) (\d+)/.exec(read(`/proc/${name}/stat`)) ??
          [];
      const leader = read(`/proc/${group}/cmdline`);
      if (line === command && leader.includes("bad.sh\0family")) {
        pids.push(Number(name));
      }
    }
    return pids.length >= 2;
  });
  return pids;
}
