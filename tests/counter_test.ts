import assert from "node:assert/strict";
import counter from "../counter.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";

/** Adds positive and negative numbers on each node, and returns their sum. */
async function addNumbers(cluster: Cluster): Promise<number> {
  // Each node receives two adds at once, which it may store together.
  const receivers = [...NODES, ...NODES];
  let sum = 0;
  for (let delta = -5; delta < 20; delta++) {
    await cluster.requestEach(() => ({ type: "add", delta }), receivers);
    sum += delta * receivers.length;
  }
  return sum;
}

async function assertReads(cluster: Cluster, sum: number): Promise<void> {
  const replies = await cluster.requestEach(() => ({ type: "read" }));
  for (const { value } of replies) assert.equal(value, sum);
}

for (const [network, fault] of NETWORKS) {
  Deno.test(`counter: every node counts each add once ${network}`, async () => {
    const cluster = await Cluster.start(counter);
    cluster.fault = fault;
    const sum = await addNumbers(cluster);
    await cluster.recover();
    await assertReads(cluster, sum);
  });

  Deno.test(`counter: the sum survives restarts of all nodes ${network}`, async () => {
    const cluster = await Cluster.start(counter);
    cluster.fault = fault;
    let sum = 0;
    for (let restarts = 0; restarts < 2; restarts++) {
      sum += await addNumbers(cluster);
      await cluster.restart(NODES);
      await assertReads(cluster, sum);
    }
  });
}
