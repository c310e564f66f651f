import assert from "node:assert/strict";
import uniqueIds from "../unique_ids.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";

for (const [network, fault] of NETWORKS) {
  Deno.test(`unique IDs: no ID repeats across nodes and restarts ${network}`, async () => {
    const cluster = await Cluster.start(uniqueIds);
    cluster.fault = fault;
    const ids: unknown[] = [];
    for (let round = 1; round <= 30; round++) {
      const replies = await cluster.requestEach(() => ({ type: "generate" }));
      ids.push(...replies.map(({ id }) => id));
      if (round % 10 === 0) await cluster.restart(NODES);
    }
    assert.equal(new Set(ids).size, ids.length);
  });
}
