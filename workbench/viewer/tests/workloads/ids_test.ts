import assert from "node:assert/strict";
import { type Node } from "@glomers/maelstrom";
import { uniqueIds } from "@glomers/solutions";
import { idsOf } from "../../workloads/ids.ts";
import { simulated } from "@glomers/test-support/runs";

const load = "-w unique-ids --node-count 3 --rate 500 --time-limit 4 --seed 1";

Deno.test("ids: a correct solution has no duplicates, and the counts match the checker's", async () => {
  const { run, result } = await simulated(uniqueIds, load);
  const ids = idsOf(run);
  assert.deepEqual(ids.duplicates, []);
  assert.equal(ids.times.length, result.workload.details?.acknowledgedCount);
  assert.equal(ids.asked, result.workload.details?.attemptedCount);
  assert(ids.rate > 400 && ids.rate < 600, `${ids.rate}`);
  assert.deepEqual(ids.examples.map(({ node }) => node).toSorted(), run.nodes);
});

/** Issues IDs from a local counter, so different nodes issue the same IDs. */
function counting(node: Node): void {
  let count = 0;
  node.serve("unique-ids", {
    generate: () => ({ type: "generate_ok", id: count++ }),
  });
}

Deno.test("ids: each duplicate is found together with the nodes that issued it", async () => {
  const { run, result } = await simulated(counting, load);
  const { duplicates } = idsOf(run);
  assert.equal(duplicates.length, result.workload.details?.duplicatedCount);
  const [{ id, operations, nodes }] = duplicates;
  assert.equal(nodes.length, operations.length);
  for (const at of operations) assert.equal(`${run.operations[at].result}`, id);
});

Deno.test("ids: a run without replies has no IDs and a rate of zero", async () => {
  const { run } = await simulated(uniqueIds, load);
  const { times, rate } = idsOf({ ...run, operations: [] });
  assert.deepEqual([times.length, rate], [0, 0]);
});
