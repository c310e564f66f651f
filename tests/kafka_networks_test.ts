import assert from "node:assert/strict";
import kafka from "../kafka.ts";
import { type Cluster } from "./support/cluster.ts";
import { underDrawnFaults } from "./support/drawn_faults.ts";
import { assertAllServed } from "./support/kafka_load.ts";
import { onDrawnNetworks } from "./support/networks.ts";
import { sized } from "./support/sizes.ts";

type Entry = [offset: number, message: number];
type Offsets = Record<string, number>;

const DRAWS = { seeds: { quick: 1, full: 24 } };

/** Sends a message, and returns its entry if the send is acknowledged. */
async function send(
  cluster: Cluster,
  id: string,
  msg: number,
): Promise<Entry | undefined> {
  const reply = await cluster.submit(id, { type: "send", key: "a", msg })
    .first();
  return reply?.type === "send_ok" ? [Number(reply.offset), msg] : undefined;
}

/** Commits offsets, and returns whether the commit is acknowledged. */
async function commit(
  cluster: Cluster,
  id: string,
  offsets: Offsets,
): Promise<boolean> {
  const reply = await cluster.submit(id, { type: "commit_offsets", offsets })
    .first();
  return reply?.type === "commit_offsets_ok";
}

/** Reads a node's log to its end, or until the node does not answer. */
async function readLog(cluster: Cluster, id: string): Promise<Entry[]> {
  const log: Entry[] = [];
  for (;;) {
    const offsets = { a: log.length };
    const reply = await cluster.submit(id, { type: "poll", offsets }).first();
    const page = (reply?.msgs as { a?: Entry[] } | undefined)?.a ?? [];
    if (page.length === 0) return log;
    log.push(...page);
  }
}

// Guarantee: Durability
Deno.test("kafka: an acknowledged send or commit is durable and is applied exactly once", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster, network) => {
    const sent: Entry[] = [];
    const committed: Offsets = {};
    await underDrawnFaults(cluster, network, async (id, step) => {
      const entry = await send(cluster, id, step);
      if (entry) sent.push(entry);
      if (await commit(cluster, id, { [step]: step })) committed[step] = step;
    });
    const keys = Object.keys(committed);
    assert.ok(sent.length > 0 && keys.length > 0);
    await cluster.restart(cluster.ids);
    for (const id of cluster.ids) {
      const log = await readLog(cluster, id);
      assert.deepEqual(sent.map(([offset]) => log[offset]), sent);
      assert.equal(new Set(log.map(([, msg]) => msg)).size, log.length);
      const list = { type: "list_committed_offsets", keys };
      assert.deepEqual((await cluster.request(id, list)).offsets, committed);
    }
  });
});

// Guarantee: Order
Deno.test("kafka: offsets have no gaps and identify the same message on every node", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster, network) => {
    const earlier: Entry[][] = [];
    await underDrawnFaults(cluster, network, async (id, step) => {
      await send(cluster, id, step);
      if (step % 10 === 0) earlier.push(await readLog(cluster, id));
    });
    await cluster.pass(2000);
    const log = await readLog(cluster, "n0");
    assert.ok(log.length > 0);
    assert.deepEqual(log.map(([offset]) => offset), [...log.keys()]);
    for (const prefix of earlier) {
      assert.deepEqual(prefix, log.slice(0, prefix.length));
    }
    for (const id of cluster.ids) {
      assert.deepEqual(await readLog(cluster, id), log);
    }
  });
});

// Guarantee: Monotonic commits
Deno.test("kafka: committed offsets never decrease", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster, network) => {
    /** The highest offset that each node has listed, in any incarnation. */
    const highest = new Map<string, number>();
    const list = async (id: string): Promise<void> => {
      const before = highest.get(id) ?? -1;
      const request = { type: "list_committed_offsets", keys: ["a"] };
      const reply = await cluster.submit(id, request).first();
      if (reply?.type !== "list_committed_offsets_ok") return;
      const { a: offset = -1 } = reply.offsets as Offsets;
      assert.ok(offset >= before, `${id} listed ${offset} after ${before}.`);
      highest.set(id, Math.max(offset, highest.get(id) ?? -1));
    };
    await underDrawnFaults(cluster, network, async (id, step) => {
      const offsets = { a: step + cluster.random.integer(100) };
      await Promise.all([list(id), commit(cluster, id, offsets)]);
      await list(id);
    });
    assert.ok(Math.max(...highest.values()) >= 0);
  });
});

// Guarantee: Stale polls
Deno.test("kafka: an isolated node answers polls with the messages that it has", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster, network) => {
    await underDrawnFaults(cluster, network, async (id, step) => {
      await send(cluster, id, step);
    });
    await cluster.pass(2000);
    const before = await readLog(cluster, "n0");
    for (const src of [...cluster.ids, "lin-kv"]) network.cut(src, "n1");
    const entry = await send(cluster, "n0", -1);
    assert.deepEqual(await readLog(cluster, "n1"), before);
    await cluster.recover();
    assert.deepEqual(await readLog(cluster, "n1"), [...before, entry]);
  });
});

/** Sends a burst, and asserts that all nodes see each send within 1.5 s. */
async function assertFresh(
  cluster: Cluster,
  senders: readonly string[],
  count: number,
  gap: number,
): Promise<void> {
  const late: string[] = [];
  const sendAndPoll = async (msg: number): Promise<void> => {
    // A key for each send keeps the replies to polls short.
    const key = `${msg} at ${cluster.now()}`;
    const sender = cluster.random.pick(senders);
    const reply = await cluster.submit(sender, { type: "send", key, msg })
      .first();
    if (reply?.type !== "send_ok" || (count - 1 - msg) % 5 !== 0) return;
    await cluster.pass(1500);
    const poll = { type: "poll", offsets: { [key]: 0 } };
    const replies = await cluster.requestEach(() => poll);
    if (replies.some(({ msgs }) => !(key in (msgs as object)))) late.push(key);
  };
  const sends: Promise<void>[] = [];
  for (let msg = 0; msg < count; msg++) {
    sends.push(sendAndPoll(msg));
    await cluster.pass(gap);
  }
  await Promise.all(sends);
  assert.deepEqual(late, []);
}

// Guarantee: Freshness
Deno.test("kafka: a send is visible behind a cut link within 1.5 s", async () => {
  const seeds = { quick: 1, full: 50 };
  await onDrawnNetworks(kafka, { seeds }, async (cluster, network) => {
    const { ids, random } = cluster;
    // Earlier faults must not affect the bound once the nodes have started.
    network.delayServices(2000);
    await cluster.pass(random.integer(3000));
    await cluster.restart([random.pick(ids)]);
    await cluster.pass(5000);
    network.cut("n0", random.pick(ids.slice(1)));
    if (random.pick([true, false])) network.cutRandomLinks();
    for (let round = 0; round < 3; round++) {
      await cluster.pass(random.integer(1500));
      const senders = random.pick([["n0"], [random.pick(ids)], ids]);
      const count = random.pick([
        1,
        20,
        100,
        sized({ quick: 100, full: 1000 }),
      ]);
      await assertFresh(cluster, senders, count, random.pick([1, 2, 3, 10]));
    }
  });
});

Deno.test("kafka: a distant node stays within 1.5 s of a fast owner whose link fails during a burst", async () => {
  const draws = { nodes: 2, seeds: { quick: 2, full: 40 } };
  await onDrawnNetworks(kafka, draws, async (cluster, network) => {
    const { random } = cluster;
    const latency = random.pick([100, 50 + random.integer(50)]);
    cluster.latencyOf = (...ends) => ends.includes("n1") ? latency : 1;
    await cluster.pass(3000 + random.integer(750));
    await Promise.all([
      assertFresh(cluster, ["n0"], sized({ quick: 150, full: 400 }), 2),
      cluster.pass(random.integer(150)).then(() => network.cut("n0", "n1")),
    ]);
  });
});

Deno.test("kafka: without faults, no node reads far beyond the end of the log", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster) => {
    const count = 60;
    cluster.latencyOf = () => 100;
    await cluster.pass(3000);
    cluster.sent.length = 0;
    for (let msg = 0; msg < count; msg++) {
      cluster.submit(cluster.random.pick(cluster.ids), {
        type: "send",
        key: "a",
        msg,
      });
      await cluster.pass(
        msg % 6 === 0 ? 600 + cluster.random.integer(750) : 50,
      );
    }
    const slots = cluster.sent.filter(({ body }) => body.type === "read")
      .map(({ body }) => Number(String(body.key).split("/")[1]));
    assert.ok(slots.length > 0 && Math.max(...slots) < 2 * count);
  });
});

// Guarantee: Stale commits
Deno.test("kafka: a node lists the old committed offset until the commit reaches it", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster) => {
    const list = { type: "list_committed_offsets", keys: ["a"] };
    assert.ok(await commit(cluster, "n1", { a: 3 }));
    assert.ok(await commit(cluster, "n0", { a: 7 }));
    assert.deepEqual((await cluster.request("n1", list)).offsets, { a: 3 });
    await cluster.pass(1500);
    assert.deepEqual((await cluster.request("n1", list)).offsets, { a: 7 });
  });
});

// Guarantee: Fairness
Deno.test("kafka: the busy side of a partition does not starve the other side", async () => {
  await onDrawnNetworks(kafka, DRAWS, async (cluster, network) => {
    const { ids, random } = cluster;
    await cluster.pass(3000);
    const sides = Map.groupBy(ids, (_, i) => i < 2 ? i : random.integer(3));
    if (random.float() < 0.3) network.cutRandomLinks();
    else cluster.partition(...sides.values());
    await assertAllServed(cluster, {
      busy: random.pick(["n0", random.pick(ids)]),
      gap: random.pick(sized({ quick: [30], full: [3, 10, 30] })),
      duration: sized({ quick: 4000, full: 12_000 }),
    });
  });
});
