/** Tests how the nodes of a `StateMachine` avoid polling on a slow network. */
import assert from "node:assert/strict";
import { type Cluster } from "../../support/cluster.ts";
import {
  type Batch,
  routesOf,
  say,
  startCluster,
  store,
  UNUSED,
  wordsAt,
} from "../../support/words.ts";

/** Starts three nodes, and leaves them idle until they know their network. */
async function idleCluster(latency = 200): Promise<Cluster> {
  const cluster = await startCluster(3, latency);
  await cluster.pass(10_000);
  return cluster;
}

/** Lets time pass, and returns the nodes that read from lin-kv meanwhile. */
async function pollersDuring(cluster: Cluster, ms: number): Promise<string[]> {
  cluster.sent.length = 0;
  await cluster.pass(ms);
  const reads = routesOf(cluster, "read");
  return cluster.ids.filter((id) => reads.includes(`${id} > lin-kv`));
}

Deno.test("state machine: a single node never polls", async () => {
  assert.deepEqual(await pollersDuring(await startCluster(1), 3000), []);
});

Deno.test("state machine: on a slow network, nodes compare their logs with the first node instead of polling", async () => {
  const cluster = await idleCluster();
  assert.deepEqual(await pollersDuring(cluster, 60_000), []);
  assert.deepEqual(
    new Set(routesOf(cluster, "log_length")),
    new Set(["n0 > n1", "n0 > n2", "n1 > n0", "n2 > n0"]),
  );
});

Deno.test("state machine: at a latency of 100 ms, nodes poll and ask no peer", async () => {
  const cluster = await idleCluster(100);
  assert.deepEqual(await pollersDuring(cluster, 1000), cluster.ids);
  assert.deepEqual(routesOf(cluster, "log_length"), []);
});

Deno.test("state machine: on a slow network, a node polls if its partner is silent", async () => {
  const cluster = await idleCluster();
  cluster.partition(["n0"], ["n2"]);
  assert.deepEqual(await pollersDuring(cluster, 5000), ["n0", "n2"]);
});

Deno.test("state machine: on a slow network, a partner that is ahead causes no poll if its report follows", async () => {
  const cluster = await idleCluster();
  cluster.sent.length = 0;
  for (let i = 0; i < 20; i++) await cluster.call("n0", say({ word: "a" }));
  assert.ok(!routesOf(cluster, "read").includes("n1 > lin-kv"));
});

Deno.test("state machine: on a slow network, a slot whose reports are lost reaches every node", async () => {
  const cluster = await idleCluster();
  const batch: Batch = ["n2/0", UNUSED + 1, ["a"]];
  store(cluster, 0, batch);
  cluster.send("n1", "n2", { type: "written", slots: [[0, [batch]]] });
  assert.deepEqual(await pollersDuring(cluster, 6000), ["n0", "n1"]);
  assert.deepEqual(await wordsAt(cluster, "n1"), ["a"]);
});

Deno.test("state machine: nodes poll again once the network is fast, but not after one fast answer", async () => {
  const cluster = await idleCluster();
  cluster.latencyOf = () => 1;
  cluster.after(700, () => cluster.latencyOf = undefined);
  assert.deepEqual(await pollersDuring(cluster, 5000), []);
  cluster.latencyOf = () => 1;
  await cluster.pass(30_000);
  assert.deepEqual(await pollersDuring(cluster, 1000), cluster.ids);
  assert.deepEqual(routesOf(cluster, "log_length"), []);
});
