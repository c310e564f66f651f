/** Tests each guarantee in the header of broadcast.ts on networks drawn from seeds. */
import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { type Cluster } from "./support/cluster.ts";
import { burst, type Network, onDrawnNetworks } from "./support/networks.ts";
import { listed } from "./support/sizes.ts";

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

  /** Describes two nodes that can reach each other but differ, if there are any. */
  async findDifference(network: Network): Promise<string | undefined> {
    const { ids } = this.cluster;
    const reads = await Promise.all(ids.map((id) => this.read(id)));
    for (const [index, id] of ids.entries()) {
      for (const peer of network.reachableFrom(id)) {
        if (!network.reachableFrom(peer).includes(id)) continue;
        const { size } = reads[index].difference(reads[ids.indexOf(peer)]);
        if (size > 0) return `${peer} lacks ${size} values of ${id}.`;
      }
    }
    return undefined;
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
  for (const args of MODES) {
    const options = { seeds: { quick: 4, full: 100 }, args };
    await onDrawnNetworks(broadcast, options, async (cluster, network) => {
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
      const deadline = cluster.now() + TIME_PER_HOP * (ids.length - 1);
      for (
        let difference;
        (difference = await clients.findDifference(network));
      ) {
        assert.ok(cluster.now() < deadline, difference);
        await cluster.pass(4000);
      }
    });
  }
});

// Guarantee: Kills
Deno.test("broadcast: a killed node loses only the values that no other node has", async () => {
  for (const args of listed({ quick: [[]], all: MODES })) {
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
Deno.test("broadcast: with --durable, an acknowledged value survives even if all nodes are killed", async () => {
  const options = { seeds: { quick: 2, full: 40 }, args: ["--durable"] };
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
