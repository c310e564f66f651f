import assert from "node:assert/strict";
import kafka from "../kafka.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";
import { ALL_FAULTS, clustersOf, underFaults } from "./support/faults.ts";
import { assertAllServed } from "./support/kafka_load.ts";
import { listed } from "./support/sizes.ts";

type Entry = [offset: number, message: string];

/** Sends messages to one key from all nodes, and returns the expected log. */
async function sendMessages(cluster: Cluster, key: string): Promise<Entry[]> {
  const log: Entry[] = [];
  for (let round = 0; round < 15; round++) {
    const messageOf = (id: string): string => `${key} ${round} from ${id}`;
    const replies = await cluster.requestEach((id) => ({
      type: "send",
      key,
      msg: messageOf(id),
    }));
    const entries = replies.map((
      { offset },
      i,
    ): Entry => [offset as number, messageOf(NODES[i])]);
    // Only concurrent sends may be ordered either way.
    log.push(...entries.toSorted(([a], [b]) => a - b));
  }
  return log;
}

/** Polls a key on each node from its start to its end, like a consumer. */
async function assertLog(
  cluster: Cluster,
  key: string,
  expected: Entry[],
): Promise<void> {
  for (const id of cluster.ids) {
    const log: Entry[] = [];
    while (log.length <= expected.length) {
      const [lastOffset] = log.at(-1) ?? [-1];
      const offsets = { [key]: lastOffset + 1 };
      const { msgs } = await cluster.request(id, { type: "poll", offsets });
      const page = (msgs as Record<string, Entry[]>)[key] ?? [];
      if (page.length === 0) break;
      log.push(...page);
    }
    assert.deepEqual(log, expected);
  }
}

async function poll(cluster: Cluster, id: string, from = 0): Promise<Entry[]> {
  const { msgs } = await cluster.request(id, {
    type: "poll",
    offsets: { a: from },
  });
  return (msgs as Record<string, Entry[]>).a ?? [];
}

const LIST = { type: "list_committed_offsets", keys: ["a"] };

// Guarantee: Durability
Deno.test("kafka: an acknowledged send or commit is durable and is applied exactly once", async () => {
  for await (const cluster of clustersOf(kafka, 4)) {
    const sent: Entry[] = [];
    const committed: Record<string, number> = {};
    await underFaults(cluster, ALL_FAULTS, async (id, step) => {
      const msg = `message ${step}`;
      const send = await cluster.submit(id, { type: "send", key: "a", msg })
        .first();
      if (send?.type === "send_ok") sent.push([Number(send.offset), msg]);
      if (step % 10 !== 0) return;
      const offsets = { [`key ${step}`]: step };
      const commit = await cluster.submit(id, {
        type: "commit_offsets",
        offsets,
      }).first();
      if (commit?.type === "commit_offsets_ok") {
        Object.assign(committed, offsets);
      }
    });
    assert.ok(sent.length > 50);
    await cluster.restart(cluster.ids);
    for (const id of cluster.ids) {
      const log = await poll(cluster, id);
      assert.deepEqual(sent.map(([offset]) => log[offset]), sent);
      assert.equal(new Set(log.map(([, msg]) => msg)).size, log.length);
      const { offsets } = await cluster.request(id, {
        ...LIST,
        keys: Object.keys(committed),
      });
      assert.deepEqual(offsets, committed);
    }
  }
});

// Guarantee: Order
Deno.test("kafka: offsets have no gaps and identify the same message on every node", async () => {
  for await (const cluster of clustersOf(kafka, 4, { latency: 40 })) {
    const pages: Entry[][] = [];
    await underFaults(cluster, ALL_FAULTS, async (id, step) => {
      cluster.submit(id, { type: "send", key: "a", msg: `message ${step}` });
      if (step % 5 !== 0) return;
      const reply = await cluster.submit(id, {
        type: "poll",
        offsets: { a: 0 },
      }).first();
      if (reply) pages.push((reply.msgs as Record<string, Entry[]>).a ?? []);
    });
    const log = await poll(cluster, "n0");
    assert.ok(log.length > 50);
    assert.deepEqual(log.map(([offset]) => offset), [...log.keys()]);
    for (const page of pages) assert.deepEqual(page, log.slice(0, page.length));
    await assertLog(cluster, "a", log);
  }
});

// Guarantee: Monotonic commits
Deno.test("kafka: committed offsets never decrease", async () => {
  const cluster = await Cluster.start(kafka);
  const commit = (id: string, a: number) =>
    cluster.request(id, { type: "commit_offsets", offsets: { a } });
  await commit("n2", 0);
  assert.deepEqual((await cluster.request("n2", LIST)).offsets, { a: 0 });
  // n2 accepts the lower offset because it has not heard of the higher one.
  cluster.fault = { isolated: "n2" };
  await commit("n0", 7);
  await commit("n2", 3);
  await cluster.recover();
  for (const { offsets } of await cluster.requestEach(() => LIST)) {
    assert.deepEqual(offsets, { a: 7 });
  }
});

// Guarantee: Stale polls
Deno.test("kafka: an isolated node answers polls with the messages that it has", async () => {
  const cluster = await Cluster.start(kafka);
  await cluster.pass(1000);
  cluster.isLost = (_src, dest) => dest === "n2";
  await cluster.request("n0", { type: "send", key: "a", msg: "new" });
  assert.deepEqual(await poll(cluster, "n2"), []);
  await cluster.recover();
  assert.deepEqual(await poll(cluster, "n2"), [[0, "new"]]);
});

Deno.test("kafka: if a node gets no reply from the owner, it writes to the log directly", async () => {
  const cluster = await Cluster.start(kafka);
  cluster.fault = { isolated: "n0" };
  const log = await sendMessages(cluster, "a");
  await cluster.pass(5000);
  await assertLog(cluster, "a", log);
});

Deno.test("kafka: the owner normally writes for the whole cluster", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: 10 });
  await cluster.pass(1000);
  cluster.sent.length = 0;
  const log = await sendMessages(cluster, "a");
  await cluster.pass(150);
  await assertLog(cluster, "a", log);
  const writes = cluster.sent.filter(({ body }) =>
    body.type === "cas" && body.create_if_not_exists
  );
  assert.deepEqual(new Set(writes.map(({ src }) => src)), new Set(["n0"]));
});

Deno.test("kafka: a poll returns up to 512 messages from its offset", async () => {
  const cluster = new Cluster(kafka);
  for (let msg = 0; msg < 600; msg++) {
    cluster.submit("n0", { type: "send", key: "a", msg });
  }
  await cluster.pass(1000);
  const page = await poll(cluster, "n0", 50);
  assert.deepEqual([page[0], page.at(-1)], [[50, 50], [561, 561]]);
});

for (const [network, fault] of NETWORKS) {
  Deno.test(`kafka: every node has each message at its offset ${network}`, async () => {
    const cluster = await Cluster.start(kafka);
    cluster.fault = fault;
    const first = await sendMessages(cluster, "a");
    const second = await sendMessages(cluster, "b");
    await cluster.recover();
    await assertLog(cluster, "a", first);
    await assertLog(cluster, "b", second);
  });

  Deno.test(`kafka: messages and commits survive a restart of all nodes ${network}`, async () => {
    const cluster = await Cluster.start(kafka);
    cluster.fault = fault;
    const log = await sendMessages(cluster, "a");
    await cluster.request("n2", { type: "commit_offsets", offsets: { a: 7 } });
    await cluster.restart(NODES);
    // A committed offset never decreases.
    await cluster.request("n1", { type: "commit_offsets", offsets: { a: 3 } });
    await cluster.recover();
    await assertLog(cluster, "a", log);
    const replies = await cluster.requestEach(() => ({
      type: "list_committed_offsets",
      keys: ["a", "unused"],
    }));
    for (const { offsets } of replies) assert.deepEqual(offsets, { a: 7 });
  });
}

// Guarantee: Freshness
Deno.test("kafka: a send is visible behind a cut link within 1.5 s", async () => {
  for (const latency of [1, 30, 100]) {
    // The shortest interval keeps the owner busy, and the longest leaves it idle.
    for (const interval of [40, 330, 2900]) {
      const cluster = new Cluster(kafka, { nodes: 3, latency });
      await cluster.pass(5000);
      const sendAndPoll = async (id: string, msg: string): Promise<void> => {
        const send = { type: "send", key: "a", msg };
        const { offset } = await cluster.request(id, send);
        await cluster.pass(1500);
        const [first] = await poll(cluster, "n2", Number(offset));
        assert.deepEqual(first, [offset, msg]);
      };
      await Promise.all(Array.from({ length: 50 }, async (_, i) => {
        await cluster.pass(i * interval);
        if (i === 10) cluster.partition(["n0"], ["n2"]);
        await sendAndPoll(`n${i % 2}`, `${i} at ${latency} and ${interval} ms`);
      }));
    }
  }
});

// Guarantee: Stale commits
Deno.test("kafka: a node lists the old committed offset until the commit reaches it", async () => {
  const cluster = new Cluster(kafka, { nodes: 2, latency: 1 });
  await cluster.request("n1", { type: "commit_offsets", offsets: { a: 3 } });
  await cluster.request("n0", { type: "commit_offsets", offsets: { a: 7 } });
  assert.deepEqual((await cluster.request("n1", LIST)).offsets, { a: 3 });
  await cluster.pass(100);
  assert.deepEqual((await cluster.request("n1", LIST)).offsets, { a: 7 });
});

// Guarantee: Fairness
Deno.test("kafka: the busy side of a partition does not starve the other side", async () => {
  const cases = [
    { nodes: 2, latency: 20, gap: 30 },
    { nodes: listed({ quick: 3, all: 10 }), latency: 100, gap: 80 },
  ];
  for (const { gap, ...options } of cases) {
    const cluster = new Cluster(kafka, options);
    await cluster.pass(3000);
    cluster.partition(...cluster.ids.map((id) => [id]));
    // The load outlasts the first call for help.
    await assertAllServed(cluster, { busy: "n0", gap, duration: 15_000 });
  }
});

Deno.test("kafka: a distant node is served beside an owner that fills many slots per round trip", async () => {
  const cluster = new Cluster(kafka, { nodes: 2 });
  cluster.latencyOf = (...ends) => ends.includes("n1") ? 100 : 1;
  await cluster.pass(3000);
  cluster.partition(["n0"], ["n1"]);
  const load = listed({
    quick: { gap: 10, duration: 1000 },
    all: { gap: 2, duration: 10_000 },
  });
  await assertAllServed(cluster, { busy: "n0", ...load });
});
