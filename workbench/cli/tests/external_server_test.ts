/** Tests `test` with nodes that declare an external server. */
import assert from "node:assert/strict";
import { assertMentions, needs } from "@glomers/test-support";
import { RUN_SH, withStore } from "@glomers/test-support/system";

const LIBRARY = import.meta.resolve("../../../lib/maelstrom.ts");

const fault = (action: string): string =>
  `export default () => ({
    begin: () => ({ f: "start-storm", value: null, apply() { ${action} } }),
    end: () => ({ f: "stop-storm", value: null, apply() {} }),
  });`;

/** Each node keeps its own lists, so only a single node is serializable. */
const files = {
  "node.ts": `#!/usr/bin/env -S deno run --no-config
    import { run } from "${LIBRARY}";
    await run((node) => {
      const lists = {};
      node.external({ setup() {}, teardown() {} });
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
      node.serve("txn-list-append", {
        txn: ({ txn }) => ({
          type: "txn_ok",
          txn: txn.map(([f, key, value]) => {
            if (f === "append") lists[key] = [...lists[key] ?? [], value];
            return [f, key, value ?? lists[key] ?? null];
          }),
        }),
      });
    });`,
  "harmless.ts": fault(""),
  "throws.ts": fault("throw new Error('no such container');"),
};

const COMMON = "test --bin node.ts --node-count 2 --time-limit 1 --rate 100 " +
  "--nemesis-interval 0.001 --seed a --no-report";

/** Runs a short test, checks its exit code, and returns its output. */
async function outputOf(flags: string, expected: number): Promise<string> {
  let output = "";
  await withStore(files, async (folder) => {
    Deno.chmodSync(`${folder}/node.ts`, 0o755);
    const { code, stdout, stderr } = await new Deno.Command(RUN_SH, {
      args: `${COMMON} ${flags}`.split(" "),
      cwd: folder,
    }).output();
    output = await new Blob([stdout, stderr]).text();
    assert.equal(code, expected, output);
  });
  return output;
}

Deno.test(
  "external server: idle partitions are noted, and simulation is not suggested",
  needs("slow"),
  async () => {
    const output = await outputOf("-w echo --nemesis partition", 0);
    assertMentions(output, "affected no message");
    assert.doesNotMatch(output, /simulate/);
  },
);

Deno.test(
  "external server: a failure shows the levels and the nearby faults",
  needs("slow"),
  async () => {
    const output = await outputOf(
      "-w txn-list-append --nemesis ./harmless.ts --verbose",
      1,
    );
    assertMentions(output, "isolation level", "Fault event", "-storm");
  },
);

Deno.test(
  "external server: a fault that throws gives no verdict",
  needs("slow"),
  async () => {
    const output = await outputOf("-w echo --nemesis ./throws.ts", 2);
    assertMentions(output, "throws.ts", "no such container");
  },
);

Deno.test(
  "external server: a password on the command line is refused",
  needs("slow"),
  async () => {
    const output = await outputOf(
      "-w echo --env URL=db://me:swordfish@localhost",
      2,
    );
    assertMentions(output, "password");
    assert.doesNotMatch(output, /swordfish/);
  },
);
