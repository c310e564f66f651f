/** Plants errors in a worker, and checks which of them become verdicts. */
import assert from "node:assert/strict";
import { parseRun } from "@glomers/cluster/options";
import { InternalError } from "@glomers/common";
import { SeedPool } from "../../pool/seed_pool.ts";
import { SeedProcess } from "../../pool/seed_process.ts";
import { startWatchdog } from "@glomers/cluster/system";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/**
 * Returns an echo node that breaks a built-in method for one of the
 * simulator's files. The node itself never receives the error.
 */
const nodeThatBreaks = (method: string, file: string): string => `
  const original = ${method};
  ${method} = function (...args) {
    if (new Error().stack.split("\\n")[2].includes("${file}")) {
      throw new TypeError("planted");
    }
    return original.apply(this, args);
  };
  export default (node) => node.serve("echo", {
    echo: ({ echo }) => ({ type: "echo_ok", echo }),
  });`;

async function runInWorker(source: string) {
  using folder = folderWith({ "node.js": source });
  const program = `${folder.path}/node.js`;
  await using pool = new SeedPool({
    programs: [program],
    size: 1,
    timeout: 60,
  });
  const common = "-w echo --node-count 1 --time-limit 1 --seed a".split(" ");
  return await pool.run({ run: parseRun([...common, "--program", program]) });
}

Deno.test(
  "internal errors: an error of the simulator in a worker is no verdict",
  needs("slow"),
  async () => {
    await assert.rejects(
      runInWorker(nodeThatBreaks("Array.prototype.filter", "run/verdict.ts")),
      (error) =>
        error instanceof InternalError && error.message.includes("planted"),
    );
  },
);

Deno.test(
  "internal errors: a node's error is its failure, whatever its text",
  needs("slow"),
  async () => {
    const { valid, isAborted } = await runInWorker(`export default () => {
    throw new TypeError("Requires write access to the log, run again later");
  };`);
    assert.equal(valid, false);
    assert.equal(isAborted, undefined);
  },
);

Deno.test("internal errors: a worker that cannot start gives no verdict", async () => {
  using folder = folderWith({ "worker.js": 'throw new TypeError("planted");' });
  await using watchdog = startWatchdog();
  const setup = {
    module: `${folder.path}/worker.js`,
    flags: [],
    planOf: () => Promise.resolve(undefined),
  };
  const worker = new SeedProcess(
    setup,
    { programs: [], timeout: 60 },
    watchdog,
    undefined,
  );
  const run = parseRun("-w echo --program echo.ts".split(" "));
  const answer = await worker.perform({ run });
  assert.ok("internalError" in answer);
  assert.match(answer.internalError, /planted/);
});

Deno.test(
  "internal errors: a denied import is a limit of the simulation",
  needs("slow"),
  async () => {
    using other = folderWith({ "late.js": "export {};" });
    await assert.rejects(
      runInWorker(`const path = ${JSON.stringify(`${other.path}/late.js`)};
      export default (node) => node.serve("echo", { echo: () => import(path) });`),
      /cannot load ".*late\.js"\..* static `import`/,
    );
  },
);
