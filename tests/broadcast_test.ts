import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";
import { sized } from "./support/sizes.ts";
import {
  ALL_BUT_KILLS,
  ALL_FAULTS,
  clustersOf,
  underFaults,
} from "./support/faults.ts";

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
    assert.deepEqual(await read(cluster, id), values);
  }
}

/** Flags that select each way in which values travel. */
const MODES = [[], ["--max-wait=0"], ["--max-wait=1000"], ["--fan-out=1"]]
  .flatMap((args) => [args, ["--no-durable", ...args]]);

async function read(cluster: Cluster, id: string): Promise<number[]> {
  const { messages } = await cluster.request(id, { type: "read" });
  return (messages as number[]).toSorted((a, b) => a - b);
}

// Guarantee: Delivery
Deno.test("broadcast: every acknowledged value reaches every node and appears once in a read", async () => {
  for (const args of MODES) {
    for await (
      const cluster of clustersOf(broadcast, sized({ quick: 3, full: 12 }), {
        args,
      })
    ) {
      const values: number[] = [];
      const unanswered: number[] = [];
      await underFaults(cluster, ALL_BUT_KILLS, async (id, message) => {
        values.push(message);
        const reply = await cluster.submit(id, { type: "broadcast", message })
          .first();
        if (reply === undefined) unanswered.push(message);
        else assert.equal(reply.type, "broadcast_ok");
      });
      // A durable node cannot reply while a fault keeps it from lin-kv.
      const mayMiss = args.includes("--no-durable") ? 0 : values.length / 4;
      assert.ok(unanswered.length <= mayMiss, `${unanswered}`);
      for (const id of cluster.ids) {
        assert.deepEqual(await read(cluster, id), values);
      }
    }
  }
});

// Guarantee: Partitions
Deno.test("broadcast: during a partition, values spread among the nodes that can reach each other", async () => {
  for (const args of MODES) {
    const cluster = new Cluster(broadcast, { nodes: 4, latency: 10, args });
    cluster.partition(["n0", "n2"], ["n1", "n3"]);
    await cluster.requestEach((id) => ({
      type: "broadcast",
      message: cluster.ids.indexOf(id),
    }));
    await cluster.pass(8000);
    const reads = await Promise.all(cluster.ids.map((id) => read(cluster, id)));
    assert.deepEqual(reads, [[0, 2], [1, 3], [0, 2], [1, 3]]);
  }
});

// Guarantee: Kills
Deno.test("broadcast: with --no-durable, a killed node loses only the values that no other node has", async () => {
  const cluster = await Cluster.start(broadcast, "--no-durable");
  const values = await broadcastValues(cluster);
  await cluster.recover();
  for (const id of NODES) {
    cluster.fault = { isolated: id };
    await cluster.request(id, { type: "broadcast", message: -1 });
    await cluster.pass(500);
    await cluster.restart([id]);
    await cluster.pass(500);
    values.push(...await broadcastValues(cluster, values.length));
    await assertConverges(cluster, values);
  }
});

// Guarantee: Durability
Deno.test("broadcast: an acknowledged value survives even if all nodes are killed", async () => {
  for await (
    const cluster of clustersOf(broadcast, sized({ quick: 3, full: 12 }))
  ) {
    const acknowledged: number[] = [];
    await underFaults(cluster, ALL_FAULTS, async (id, message) => {
      const reply = await cluster.submit(id, { type: "broadcast", message })
        .first();
      if (reply?.type === "broadcast_ok") acknowledged.push(message);
    });
    assert.ok(acknowledged.length > 50);
    for (const restarted of [[], cluster.ids]) {
      await cluster.restart(restarted);
      await cluster.recover();
      for (const id of cluster.ids) {
        const values = await read(cluster, id);
        assert.deepEqual(
          acknowledged.filter((value) => !values.includes(value)),
          [],
        );
      }
    }
  }
});

Deno.test("broadcast: with --no-durable, a node stores a value and replies at once", async () => {
  const args = ["--no-durable"];
  const cluster = new Cluster(broadcast, { nodes: 3, latency: 100, args });
  await cluster.request("n2", { type: "topology", topology: { n2: ["n1"] } });
  await cluster.request("n2", { type: "broadcast", message: 1 });
  assert.deepEqual(await read(cluster, "n2"), [1]);
  assert.equal(cluster.now(), 0);
});

/** Broadcasts 460 values in 4.6 s, and returns the messages of five nodes. */
async function trafficWith(...flags: string[]): Promise<Cluster["sent"]> {
  const args = ["--no-durable", ...flags];
  const cluster = new Cluster(broadcast, { nodes: 5, latency: 50, args });
  for (let message = 0; message < 460; message++) {
    cluster.submit(cluster.ids[message % 5], { type: "broadcast", message });
    await cluster.pass(10);
  }
  return cluster.sent;
}

Deno.test("broadcast: at most once per 115 ms, the root sends one batch to all other nodes", async () => {
  const traffic = await trafficWith();
  const batches = traffic.filter(({ body }) => body.type !== "submit");
  assert.ok(
    batches.every(({ src, body }) => src === "n0" && body.type === "batch"),
  );
  assert.ok(batches.length <= 4 * (4600 / 115 + 1), `${batches.length}`);
  assert.ok(
    batches.every(({ line }) => line.length < 1000),
    "Old values are not repeated.",
  );
});

Deno.test("broadcast: with a long --max-wait, a round costs one message to and from each follower", async () => {
  const { length } = await trafficWith("--max-wait", "1000");
  // Values are submitted one by one until the first batch starts a round.
  assert.ok(length <= 25 + 8 * 7, `${length}`);
});

Deno.test("broadcast: idle nodes send nothing but the root's heartbeats", async () => {
  const cluster = new Cluster(broadcast, {
    nodes: 5,
    args: ["--no-durable", "--fan-out", "2"],
  });
  await cluster.pass(9000);
  assert.ok(
    cluster.sent.every(({ body }) => body.type === "batch" && body.tree === 0),
  );
  assert.ok(cluster.sent.length <= 4 * 11, `${cluster.sent.length}`);
});

Deno.test("broadcast: values cross a cut link through a third node", async () => {
  const cluster = await Cluster.start(broadcast);
  cluster.partition(["n0"], ["n2"]);
  const values = await broadcastValues(cluster);
  await cluster.pass(5000);
  for (const id of NODES) assert.deepEqual(await read(cluster, id), values);
});

for (const [network, fault] of NETWORKS) {
  Deno.test(`broadcast: values survive a restart of all nodes ${network}`, async () => {
    const cluster = await Cluster.start(broadcast);
    cluster.fault = fault;
    const values = await broadcastValues(cluster);
    await cluster.restart(NODES);
    await assertConverges(cluster, values);
  });
}
