import assert from "node:assert/strict";
import counter from "../counter.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";
import { ALL_FAULTS, clustersOf, underFaults } from "./support/faults.ts";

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

async function read(cluster: Cluster, id: string): Promise<unknown> {
  return (await cluster.request(id, { type: "read" })).value;
}

// Guarantee: Durability
Deno.test("counter: faults neither lose an acknowledged add nor count any add twice", async () => {
  for await (const cluster of clustersOf(counter, 12)) {
    // Add number i is 4^i, so digit i of the sum shows how often it was counted.
    const acknowledged: number[] = [];
    await underFaults(cluster, ALL_FAULTS, async (id, step) => {
      if (step % 8 !== 0) return;
      const add = { type: "add", delta: 4 ** (step / 8) };
      const reply = await cluster.submit(id, add).first();
      if (reply?.type === "add_ok") acknowledged.push(step / 8);
    });
    await cluster.restart(cluster.ids);
    const sum = Number(await read(cluster, "n0"));
    const digits = sum.toString(4);
    assert.match(digits, /^1[01]*$/);
    for (const i of acknowledged) assert.equal(digits.at(-1 - i), "1");
    await assertReads(cluster, sum);
  }
});

// Guarantee: Local reads
Deno.test("counter: a read includes every add that the same node has acknowledged", async () => {
  for await (const cluster of clustersOf(counter, 4, { nodes: 2 })) {
    let acknowledged = 0;
    await underFaults(cluster, ALL_FAULTS, async (id) => {
      if (id !== "n0") return;
      const atLeast = acknowledged;
      const seen = await cluster.submit(id, { type: "read" }).first();
      if (seen) assert.ok(Number(seen.value) >= atLeast);
      const reply = await cluster.submit(id, { type: "add", delta: 1 }).first();
      if (reply?.type === "add_ok") acknowledged++;
    });
    assert.ok(acknowledged > 10);
  }
});

// Guarantee: Convergence
Deno.test("counter: a read includes another node's adds once they arrive through gossip or seq-kv", async () => {
  const cluster = await Cluster.start(counter);
  // Gossip has to pass through n1.
  cluster.partition(["n0"], ["n2"]);
  for (let sum = 1; sum <= 5; sum++) {
    await cluster.request("n0", { type: "add", delta: 1 });
    await cluster.pass(1500);
    await assertReads(cluster, sum);
  }
  // Only seq-kv remains, and its reads are stale.
  cluster.partition(["n0"], ["n1"], ["n2"]);
  for (let sum = 6; sum <= 8; sum++) {
    await cluster.request("n0", { type: "add", delta: 1 });
    await cluster.pass(30_000);
    await assertReads(cluster, sum);
  }
});

Deno.test("counter: a delayed write of an earlier incarnation does not replace an add", async () => {
  for (const earlierAdds of [0, 1]) {
    const cluster = new Cluster(counter, { latency: 10 });
    const add = { type: "add", delta: 1 };
    if (earlierAdds > 0) await cluster.request("n0", add);
    cluster.isLost = (_src, _dest, { type }) => type === "cas";
    await cluster.submit("n0", add).first();
    const { src, dest, body } = cluster.sent[cluster.sent.length - 1];
    await cluster.restart(["n0"]);
    await cluster.recover();
    cluster.send(src, dest, body);
    await cluster.request("n0", add);
    await assertReads(cluster, earlierAdds + 2);
  }
});

Deno.test("counter: a heartbeat replaces lost gossip", async () => {
  const cluster = new Cluster(counter, { nodes: 2, fault: { isolated: "n0" } });
  await cluster.request("n0", { type: "add", delta: 1 });
  await cluster.pass(1000);
  cluster.fault = {};
  await cluster.pass(2500);
  await assertReads(cluster, 1);
});

Deno.test("counter: idle nodes send nothing but heartbeats", async () => {
  const cluster = new Cluster(counter, { nodes: 2 });
  await cluster.requestEach(() => ({ type: "add", delta: 1 }));
  await cluster.recover();
  cluster.sent.length = 0;
  await cluster.pass(20_000);
  assert.ok(cluster.sent.length <= 24, `${cluster.sent.length}`);
});

Deno.test("counter: sums beyond 2^53 are exact", async () => {
  const cluster = await Cluster.start(counter);
  const delta = Number.MAX_SAFE_INTEGER;
  for (let i = 0; i < 7; i++) {
    await cluster.requestEach(() => ({ type: "add", delta }));
  }
  await cluster.restart(NODES);
  assert.equal(await read(cluster, "n1"), 21n * BigInt(delta));
});

Deno.test("counter: the sum of a node outside the cluster is ignored", async () => {
  const cluster = new Cluster(counter, { nodes: 2 });
  cluster.send("n1", "n0", { type: "gossip", sums: { n9: [1, 5, "n9.a"] } });
  await cluster.recover();
  await assertReads(cluster, 0);
});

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
