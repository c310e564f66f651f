/** Runs in which fuzzing the solutions revealed a mistake of the simulator. */
import assert from "node:assert/strict";
import { gSet } from "@glomers/solutions";
import { type Node } from "@glomers/maelstrom";
import { type FaultStep } from "@glomers/cluster/faults";
import { simulate } from "@glomers/cluster/run";
import { parseRun } from "@glomers/cluster/options";
import { diagnosed } from "@glomers/test-support/runs";

const flags = "-w g-set --node-count 3 --concurrency 2 --time-limit 3.3 " +
  "--rate 4.25 --latency 190 --down-queue unbounded --seed t0/857 " +
  "--keep-ops 7-8,13";

/**
 * n1 is killed again before its `init` arrives, and then all nodes are killed.
 */
const steps: readonly FaultStep[] = [
  { at: 3038.995, do: "kill", node: "n1" },
  { at: 3256.754, do: "start", node: "n1" },
  { at: 3309.985, do: "kill", node: "n1" },
  { at: 5574.389, do: "kill", node: "n2" },
  { at: 5997.437, do: "kill", node: "n0" },
];

Deno.test("fuzz regressions: a killed node does not learn the elements that are delivered to it", async () => {
  const run = parseRun([
    "--program",
    "-",
    "--allow-loss-on-kill",
    ...flags.split(" "),
    "--",
    "--no-durable",
  ]);
  const result = await simulate(
    { ...run, faultScript: { file: "", steps } },
    gSet,
  );
  assert.equal(result.valid, true, result.explanation.join("\n"));
});

Deno.test("fuzz regressions: a node that was killed before its next read is not accused of ignoring a value", async () => {
  const { run, cause } = await diagnosed(
    gSet,
    `${flags} -- --no-durable`,
    steps,
  );
  assert.equal(run.findings[0].type, "lost");
  assert.notEqual(cause, "not-kept");
});

/** Serves no request, and reveals a key whose version goes back. */
function regressing(node: Node): void {
  const changes = [{ key: "x", value: 1, time: [2, "other"], change: 1 }];
  node.reveal("txn", { changes: () => changes });
  node.after(100, () => {
    changes.push({ key: "x", value: 2, time: [1, "other"], change: 2 });
  });
}

Deno.test("fuzz regressions: a violated invariant is listed first even if no request succeeded", async () => {
  const run = parseRun(
    "--program - -w echo --node-count 1 --time-limit 1 --seed 1".split(" "),
  );
  const { findings } = await simulate(run, regressing);
  assert.ok(findings.length > 1);
  assert.equal(findings[0].type, "invariant-txn");
});
