import assert from "node:assert/strict";
import counter from "../counter.ts";
import { type Cluster } from "./support/cluster.ts";
import { underDrawnFaults } from "./support/drawn_faults.ts";
import { onDrawnNetworks } from "./support/networks.ts";

const DRAWS = { seeds: { quick: 2, full: 40 } };
const READ = { type: "read" };
/** The number of base-4 digits that fit in a delta. */
const DIGITS = 26;

/**
 * A record of adds. Each add increments its own base-4 digit of the counter, so
 * a read shows how often the add was counted.
 */
class Adds {
  readonly acknowledged: { id: string; digit: number }[] = [];
  #used = 0;

  constructor(private readonly cluster: Cluster) {}

  /** Adds to a new digit. Most of a burst adds 0, so that the digits last. */
  async add(id: string): Promise<void> {
    const isTracked =
      this.#used < Math.min(DIGITS, 6 + this.cluster.now() / 500);
    const digit = isTracked ? this.#used++ : undefined;
    const delta = digit === undefined ? 0 : 4 ** digit;
    const reply = await this.cluster.submit(id, { type: "add", delta }).first();
    if (reply?.type === "add_ok" && digit !== undefined) {
      this.acknowledged.push({ id, digit });
    }
  }

  /** Asserts that a value includes the expected adds, and no add twice. */
  assertCounted(value: unknown, expected = this.acknowledged): void {
    const digits = Number(value).toString(4);
    assert.match(digits, /^[01]+$/);
    assert.ok(Number(value) < 4 ** this.#used);
    assert.deepEqual(
      expected.filter(({ digit }) => digits.at(-1 - digit) !== "1"),
      [],
    );
  }

  async assertCountedEverywhere(): Promise<void> {
    assert.ok(this.acknowledged.length > 0);
    for (const { value } of await this.cluster.requestEach(() => READ)) {
      this.assertCounted(value);
    }
  }
}

// Guarantee: Durability
Deno.test("counter: faults neither lose an acknowledged add nor count any add twice", async () => {
  await onDrawnNetworks(counter, DRAWS, async (cluster, network) => {
    const adds = new Adds(cluster);
    await underDrawnFaults(cluster, network, (id) => adds.add(id));
    await cluster.restart(cluster.ids);
    await adds.assertCountedEverywhere();
  });
});

// Guarantee: Local reads
Deno.test("counter: a read includes every add that the same node has acknowledged", async () => {
  await onDrawnNetworks(counter, DRAWS, async (cluster, network) => {
    const adds = new Adds(cluster);
    const read = async (id: string): Promise<void> => {
      const own = adds.acknowledged.filter((add) => add.id === id);
      const reply = await cluster.submit(id, READ).first();
      if (reply?.type === "read_ok") adds.assertCounted(reply.value, own);
    };
    await underDrawnFaults(cluster, network, async (id) => {
      await Promise.all([read(id), adds.add(id)]);
      await read(id);
    });
  });
});

// Guarantee: Convergence
Deno.test("counter: a read includes another node's adds once they arrive through gossip or seq-kv", async () => {
  await onDrawnNetworks(counter, DRAWS, async (cluster, network) => {
    const adds = new Adds(cluster);
    await underDrawnFaults(cluster, network, (id) => adds.add(id));
    // The links stay cut, and a node fetches only one random sum at a time.
    await cluster.pass(20_000 * cluster.ids.length);
    await adds.assertCountedEverywhere();
  });
});
