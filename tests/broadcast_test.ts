import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";

/** Broadcasts 30 values from each node, and returns them all. */
async function broadcastValues(cluster: Cluster, first = 0): Promise<number[]> {
  const values: number[] = [];
  for (let round = 0; round < 30; round++) {
    await cluster.requestEach(() => {
      const message = first + values.length;
      values.push(message);
      return { type: "broadcast", message };
    });
  }
  return values;
}

async function assertConverges(
  cluster: Cluster,
  values: number[],
): Promise<void> {
  await cluster.recover();
  for (const id of NODES) {
    const { messages } = await cluster.request(id, { type: "read" });
    assert.deepEqual((messages as number[]).toSorted((a, b) => a - b), values);
  }
}

for (const [network, fault] of NETWORKS) {
  Deno.test(`broadcast: every value reaches every node once ${network}`, async () => {
    const cluster = await Cluster.start(broadcast);
    const topology = { n0: ["n1"], n1: ["n0", "n2"], n2: ["n1"] };
    await cluster.requestEach(() => ({ type: "topology", topology }));
    cluster.fault = fault;
    await assertConverges(cluster, await broadcastValues(cluster));
  });

  Deno.test(`broadcast: --durable survives a restart of all nodes ${network}`, async () => {
    const cluster = await Cluster.start(broadcast, "--durable");
    cluster.fault = fault;
    const values = await broadcastValues(cluster);
    await cluster.restart(NODES);
    await assertConverges(cluster, values);
  });
}

Deno.test("broadcast: a restarted node catches up and shares new values", async () => {
  const cluster = await Cluster.start(broadcast);
  const values: number[] = [];
  for (const id of NODES) {
    await cluster.restart([id]);
    values.push(...await broadcastValues(cluster, values.length));
    await assertConverges(cluster, values);
  }
});
