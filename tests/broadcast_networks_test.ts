/** Tests each guarantee in the header of broadcast.ts on networks drawn from seeds. */
import assert from "node:assert/strict";
import { type Body } from "@glomers/maelstrom";
import broadcast from "../broadcast.ts";
import { Cluster } from "./support/cluster.ts";
import {
  assertBounds,
  burst,
  type Network,
  onDrawnNetworks,
  startLoad,
  timeUntil,
} from "./support/networks.ts";
import { listed, sized } from "./support/sizes.ts";

/** Flags that select each way in which values travel. */
const MODES = [[], ["--max-wait=0"], ["--max-wait=1000"], ["--fan-out=1"]];
/** The documented time for a value to cross a link during a partition, in ms. */
const TIME_PER_HOP = 15_000;

/** The clients of a cluster. */
class Clients {
  readonly acknowledged: number[] = [];
  #nextValue = 0;

  constructor(private readonly cluster: Cluster) {}

  /** Sends a burst of values to a random node, and then waits for a while. */
  async sendBurst(): Promise<void> {
    const { cluster } = this;
    const id = cluster.random.pick(cluster.ids);
    const sent = new Map<number, readonly { type: string }[]>();
    await burst(cluster, () => {
      const message = this.#nextValue++;
      const { replies } = cluster.submit(id, { type: "broadcast", message });
      sent.set(message, replies);
    });
    await cluster.pass(1 + cluster.random.integer(1500));
    for (const [value, [reply]] of sent) {
      if (reply?.type === "broadcast_ok") this.acknowledged.push(value);
    }
  }

  async read(id: string): Promise<Set<number>> {
    const { messages } = await this.cluster.request(id, { type: "read" });
    assert.ok(Array.isArray(messages));
    const values = new Set<number>(messages);
    assert.equal(values.size, messages.length, `${id} read a value twice.`);
    return values;
  }

  async assertEverywhere(values: readonly number[]): Promise<void> {
    for (const id of this.cluster.ids) {
      const read = await this.read(id);
      assert.deepEqual(values.filter((value) => !read.has(value)), [], id);
    }
  }

  /** Checks whether the nodes that can reach each other have the same values. */
  async agree(network: Network): Promise<boolean> {
    const { ids } = this.cluster;
    const reads = await Promise.all(ids.map((id) => this.read(id)));
    for (const [index, id] of ids.entries()) {
      for (const peer of network.reachableFrom(id)) {
        if (!network.reachableFrom(peer).includes(id)) continue;
        if (!reads[index].isSubsetOf(reads[ids.indexOf(peer)])) return false;
      }
    }
    return true;
  }
}

/** Leaves only a ring in random order, or a line whose links work both ways. */
function keepOnePath({ ids, random }: Cluster, network: Network): void {
  const order: string[] = [];
  for (const id of ids) order.splice(random.integer(order.length + 1), 0, id);
  const isRing = random.pick([true, false]);
  for (const [i, src] of order.entries()) {
    for (const [j, dest] of order.entries()) {
      const isKept = isRing
        ? j === (i + 1) % ids.length
        : Math.abs(i - j) === 1;
      if (!isKept) network.cut(src, dest);
    }
  }
}

// Guarantee: Delivery
Deno.test("broadcast: every acknowledged value reaches every node and appears once in a read", async () => {
  for (const args of listed({ quick: [[]], all: MODES })) {
    const options = { seeds: { quick: 1, full: 20 }, args, reorders: true };
    await onDrawnNetworks(broadcast, options, async (cluster, network) => {
      const clients = new Clients(cluster);
      cluster.fault = { loss: 0.1, duplication: 0.1, stragglers: 0.05 };
      for (let round = 0; round < 4; round++) {
        network.cutRandomLinks();
        await clients.sendBurst();
        const paused = cluster.random.pick(cluster.ids);
        cluster.pause(paused);
        await clients.sendBurst();
        cluster.resume(paused);
        network.heal();
      }
      await cluster.recover();
      assert.ok(clients.acknowledged.length > 0);
      await clients.assertEverywhere(clients.acknowledged);
    });
  }
});

// Guarantee: Partitions
Deno.test("broadcast: during a partition, values spread among the nodes that can reach each other", async () => {
  for (const args of [...MODES, ["--no-durable"]]) {
    const limits = { "time per link": TIME_PER_HOP };
    const options = { seeds: { quick: 4, full: 100 }, args, limits };
    await assertBounds(broadcast, options, async (cluster, network) => {
      const { ids, random } = cluster;
      const clients = new Clients(cluster);
      await clients.sendBurst();
      if (random.pick([true, false])) network.cutRandomLinks();
      else keepOnePath(cluster, network);
      cluster.fault = { loss: random.pick([0, 0.2]) };
      for (let round = 0; round < 4; round++) {
        await clients.sendBurst();
        if (random.float() < 0.2) await cluster.restart([random.pick(ids)]);
      }
      cluster.fault = {};
      const time = await timeUntil(cluster, 1000, () => clients.agree(network));
      return { "time per link": time / (ids.length - 1) };
    });
  }
});

Deno.test("broadcast: a backlog of any size crosses a link in the same time, however old the partition is", async () => {
  const limits = { "time per link": TIME_PER_HOP };
  const options = { seeds: { quick: 3, full: 8 }, limits };
  await assertBounds(broadcast, options, async (cluster, network) => {
    const { ids, random } = cluster;
    await cluster.pass(2000);
    keepOnePath(cluster, network);
    await cluster.pass(
      random.pick([0, 5000, sized({ quick: 5000, full: 600_000 })]),
    );
    const sender = random.pick(ids);
    const backlog = sized({
      quick: 2000,
      full: random.pick([20_000, 100_000]),
    });
    cluster.fault = { loss: random.pick([0, 0.2]) };
    for (let value = 1; value <= backlog; value++) {
      cluster.submit(sender, broadcastOf(value));
      if (value % 1000 === 0) await cluster.pass(random.pick([0, 100]));
    }
    cluster.fault = {};
    const clients = new Clients(cluster);
    const time = await timeUntil(cluster, 1000, () => clients.agree(network));
    return { "time per link": time / (ids.length - 1) };
  });
});

// Guarantee: Kills
Deno.test("broadcast: with --no-durable, a killed node loses only the values that no other node has", async () => {
  for (const mode of listed({ quick: [[]], all: MODES })) {
    const args = ["--no-durable", ...mode];
    const options = { seeds: { quick: 1, full: 20 }, args };
    await onDrawnNetworks(broadcast, options, async (cluster, network) => {
      const clients = new Clients(cluster);
      network.cutRandomLinks();
      for (let round = 0; round < 3; round++) await clients.sendBurst();
      const victim = cluster.random.pick(cluster.ids);
      const kept: number[] = [];
      for (const id of cluster.ids) {
        if (id !== victim) kept.push(...await clients.read(id));
      }
      await cluster.restart([victim]);
      clients.acknowledged.length = 0;
      await clients.sendBurst();
      await cluster.recover();
      await clients.assertEverywhere([...kept, ...clients.acknowledged]);
    });
  }
});

// Guarantee: Durability
Deno.test("broadcast: an acknowledged value survives even if all nodes are killed", async () => {
  const options = { seeds: { quick: 2, full: 40 } };
  await onDrawnNetworks(broadcast, options, async (cluster, network) => {
    const clients = new Clients(cluster);
    for (let round = 1; round <= 3; round++) {
      network.cutRandomLinks();
      network.delayServices(2000);
      const { length } = clients.acknowledged;
      while (clients.acknowledged.length === length) await clients.sendBurst();
      await cluster.restart(cluster.ids);
    }
    await cluster.recover();
    await clients.assertEverywhere(clients.acknowledged);
  });
});

const broadcastOf = (message: unknown): Body => ({
  type: "broadcast",
  message,
});

/** Lists the nodes other than n0 that have acted as root. */
function replacementRoots({ sent }: Cluster): Set<string> {
  const batches = sent.filter(({ body }) => body.type === "batch" && body.have);
  const roots = new Set(batches.map(({ body }) => `n${body.tree}`));
  return roots.difference(new Set(["n0"]));
}

Deno.test("broadcast: without faults, no follower takes over as root", async () => {
  for (const args of MODES.slice(0, 3)) {
    const seeds = { quick: 1, full: 20 };
    const options = { seeds, args, limits: { takeovers: 0 } };
    await assertBounds(broadcast, options, async (cluster) => {
      const stop = startLoad(cluster, broadcastOf);
      await cluster.pass(cluster.random.integer(500));
      stop();
      await cluster.pass(60_000);
      return { takeovers: replacementRoots(cluster).size };
    });
  }
});

Deno.test("broadcast: without faults, no follower in a deep tree takes over as root", async () => {
  for (const fanOut of [1, 2, 4]) {
    const seeds = { quick: 2, full: 20 };
    const args = [`--fan-out=${fanOut}`];
    const options = { nodes: 25, seeds, args, limits: { takeovers: 0 } };
    await assertBounds(broadcast, options, async (cluster) => {
      if (cluster.random.pick([true, false])) cluster.latencyOf = () => 100;
      await cluster.pass(5000);
      return { takeovers: replacementRoots(cluster).size };
    });
  }
});

Deno.test("broadcast: a deep tree replaces a root that is dead from the start", async () => {
  const args = ["--fan-out=2"];
  const cluster = new Cluster(broadcast, { nodes: 25, latency: 100, args });
  cluster.kill("n0");
  await cluster.pass(900);
  assert.ok(replacementRoots(cluster).has("n1"));
});

Deno.test("broadcast: a follower takes over within 1.35 s of the last batch of a dead root", async () => {
  const options = { seeds: { quick: 2, full: 40 }, limits: { silence: 1350 } };
  await assertBounds(broadcast, options, async (cluster, network) => {
    const lastBatchAt = new Map<string, number>();
    let silence: number | undefined;
    cluster.isLost = (src, dest, { type }) => {
      if (type !== "batch") return false;
      const now = cluster.now();
      if (src === "n0") lastBatchAt.set(dest, now + network.latency(src, dest));
      else silence ??= now - (lastBatchAt.get(src) ?? 0);
      return false;
    };
    if (cluster.random.pick([true, false])) startLoad(cluster, broadcastOf);
    await cluster.pass(700 + cluster.random.integer(1000));
    cluster.kill("n0");
    await timeUntil(cluster, 100, () => silence !== undefined);
    return { silence: silence ?? Infinity };
  });
});

Deno.test("broadcast: without faults, a value waits at most --max-wait under any load", async () => {
  for (const maxWait of listed({ quick: [115], all: [0, 115, 600, 1300] })) {
    const seeds = { quick: 2, full: 20 };
    const args = ["--no-durable", `--max-wait=${maxWait}`];
    const options = { seeds, args, limits: { wait: maxWait } };
    await assertBounds(broadcast, options, async (cluster, network) => {
      const { ids, random } = cluster;
      const [sender, receiver] = [random.pick(ids), random.pick(ids)];
      await cluster.pass(random.integer(2000));
      if (random.pick([true, true, false])) startLoad(cluster, broadcastOf);
      await cluster.pass(random.integer(700));
      const path = maxWait === 0
        ? [sender, receiver]
        : [sender, "n0", receiver];
      const hops = path.slice(1).map((dest, i) =>
        dest === path[i] ? 0 : network.latency(path[i], dest)
      );
      const latency = hops.reduce((a, b) => a + b);
      const start = cluster.now();
      let arrival = sender === receiver ? start : Infinity;
      cluster.isLost = (src, dest, body) => {
        if (dest === receiver && JSON.stringify(body).includes("marked")) {
          const time = cluster.now() + network.latency(src, dest);
          arrival = Math.min(arrival, time);
        }
        return false;
      };
      await cluster.request(sender, broadcastOf("marked"));
      await timeUntil(cluster, 50, () => arrival < Infinity);
      return { wait: arrival - start - latency };
    });
  }
});

Deno.test("broadcast: a restarted node has all values again within two seconds", async () => {
  const seeds = { quick: 1, full: 40 };
  const options = { seeds, limits: { time: 2000 } };
  await assertBounds(broadcast, options, async (cluster) => {
    const { ids, random } = cluster;
    const clients = new Clients(cluster);
    for (let left = 1 + random.integer(3); left > 0; left--) {
      await clients.sendBurst();
    }
    const victim = random.pick(ids);
    cluster.kill(victim);
    await cluster.pass(random.pick([0, random.integer(5000)]));
    if (random.pick([true, false])) {
      startLoad(cluster, (step) => broadcastOf(-1 - step), [10, 100]);
    }
    cluster.start(victim);
    const expected = new Set(clients.acknowledged);
    const hasAll = async () => expected.isSubsetOf(await clients.read(victim));
    return { time: await timeUntil(cluster, 50, hasAll) };
  });
});
