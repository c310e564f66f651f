/**
 * Networks that are drawn from a seed. A test that chooses its own faults only
 * covers the cases that its author thought of.
 *
 * @module
 */
import assert from "node:assert/strict";
import { type Body, type Program } from "@glomers/maelstrom";
import { Cluster, type ClusterOptions } from "./cluster.ts";
import { readVariable, searchSeeds, sized } from "./sizes.ts";

const SERVICES: readonly string[] = ["lin-kv", "seq-kv", "lin-tso"];

/** The number of requests in a burst. */
const BURST_SIZES = [1, 1, 3, 20, 200];
/** The time between the requests of a burst, in ms. */
const BURST_GAPS = [0, 1, 3, 10];
/** The time between the requests of a steady load, in ms. */
const LOAD_GAPS = sized({
  quick: [10, 30, 300],
  full: [1, 2, 10, 30, 100, 700],
});

/** A wait that is longer than any bound, in ms. */
export const ENDLESS = 120_000;

/** The number of networks that a maintainer wants each test to draw, if any. */
const DRAWS = readVariable("DRAWS");

/** The links between a cluster's servers, each of which has one direction. */
export class Network {
  readonly #latencies = new Map<string, number>();
  /** The time at which each cut link heals. */
  readonly #cutUntil = new Map<string, number>();

  /** Draws the latencies. Bugs favor the extremes, so those are frequent. */
  constructor(
    private readonly cluster: Cluster,
    private readonly maxLatency: number,
  ) {
    const { ids, random } = cluster;
    for (const src of [...ids, ...SERVICES]) {
      for (const dest of [...ids, ...SERVICES]) {
        const choices = [1, maxLatency, 1 + random.integer(maxLatency)];
        this.#latencies.set(`${src} ${dest}`, random.pick(choices));
      }
    }
    cluster.latencyOf = (src, dest) => this.latency(src, dest);
    cluster.isLost = (src, dest) => !this.isOpen(src, dest);
  }

  latency(src: string, dest: string): number {
    return this.#latencies.get(`${src} ${dest}`) ?? 0;
  }

  /** Puts one node next to the services, and all others far from everything. */
  favor(id: string): void {
    const { ids, random } = this.cluster;
    const far = random.pick([
      this.maxLatency,
      1 + random.integer(this.maxLatency),
    ]);
    for (const link of this.#latencies.keys()) {
      const ends = link.split(" ");
      const isNear = ends.every((end) => end === id || !ids.includes(end));
      this.#latencies.set(link, isNear ? 1 : far);
    }
  }

  isOpen(src: string, dest: string): boolean {
    return this.cluster.now() >= (this.#cutUntil.get(`${src} ${dest}`) ?? 0);
  }

  /** Checks whether a request and its reply can both travel directly. */
  isOpenBothWays(one: string, other: string): boolean {
    return this.isOpen(one, other) && this.isOpen(other, one);
  }

  /** Lists the nodes to which a path of usable links leads, including `src`. */
  reachableFrom(
    src: string,
    isUsable = (from: string, to: string): boolean => this.isOpen(from, to),
  ): string[] {
    const reached = new Set([src]);
    for (const from of reached) {
      for (const to of this.cluster.ids) {
        if (isUsable(from, to)) reached.add(to);
      }
    }
    return [...reached];
  }

  cut(src: string, dest: string, duration = Infinity): void {
    this.#cutUntil.set(`${src} ${dest}`, this.cluster.now() + duration);
  }

  /** Cuts a random share of the links between nodes, until `heal` is called. */
  cutRandomLinks(): void {
    const { ids, random } = this.cluster;
    const share = random.pick([0.15, 0.3, 0.5, 0.7]);
    for (const src of ids) {
      for (const dest of ids) {
        if (src !== dest && random.float() < share) this.cut(src, dest);
      }
    }
  }

  /** Cuts random links to and from the services, until `heal` is called. */
  cutRandomServices(): void {
    const { ids, random } = this.cluster;
    const share = random.pick([0.2, 0.5, 1]);
    for (const service of SERVICES) {
      for (const id of ids) {
        if (random.float() >= share) continue;
        if (random.pick([true, false])) this.cut(id, service);
        else this.cut(service, id);
      }
    }
  }

  /** Drops either the requests or the replies of each service for a while. */
  delayServices(maxDelay: number): void {
    const { ids, random } = this.cluster;
    for (const service of SERVICES) {
      const delay = random.pick([0, maxDelay, random.float() * maxDelay]);
      const dropsRequests = random.pick([true, false]);
      for (const id of ids) {
        if (dropsRequests) this.cut(id, service, delay);
        else this.cut(service, id, delay);
      }
    }
  }

  heal(): void {
    this.#cutUntil.clear();
  }
}

/** Calls `send` a random number of times in quick succession. */
export async function burst(
  cluster: Cluster,
  send: () => unknown,
): Promise<void> {
  const gap = cluster.random.pick(BURST_GAPS);
  for (let left = cluster.random.pick(BURST_SIZES); left > 0; left--) {
    await send();
    if (gap > 0) await cluster.pass(gap);
  }
}

/**
 * Starts requests at a drawn rate, without waiting for their replies. They go to
 * the first node, to another single node, or to all nodes.
 *
 * @param gaps the times between two requests to choose from, in ms
 * @returns a function that ends the load
 */
export function startLoad(
  cluster: Cluster,
  request: (step: number, id: string) => Body,
  gaps: readonly number[] = LOAD_GAPS,
): () => void {
  const { ids, random } = cluster;
  const writers = random.pick([[ids[0]], [random.pick(ids)], ids]);
  const gap = random.pick(gaps);
  const send = (step: number): void => {
    const id = writers[step % writers.length];
    cluster.submit(id, request(step, id));
    timer = cluster.after(gap, () => send(step + 1));
  };
  let timer = cluster.after(0, () => send(0));
  return () => timer.cancel();
}

/** Returns the time until a condition is met, rounded up to `step` ms. */
export async function timeUntil(
  cluster: Cluster,
  step: number,
  condition: () => boolean | Promise<boolean>,
): Promise<number> {
  const start = cluster.now();
  while (!await condition()) {
    if (cluster.now() - start > ENDLESS) return Infinity;
    await cluster.pass(step);
  }
  return cluster.now() - start;
}

interface DrawOptions extends ClusterOptions {
  /** The number of networks, by default and with `TRIES=all`. */
  readonly seeds: { readonly quick: number; readonly full: number };
  /** The highest latency of a link in ms, by default 100. */
  readonly maxLatency?: number;
}

/** Runs a test on clusters of two to five nodes that are about to start. */
export async function onDrawnNetworks(
  program: Program,
  { seeds, maxLatency = 100, ...options }: DrawOptions,
  test: (cluster: Cluster, network: Network, seed: number) => Promise<void>,
): Promise<void> {
  for (const seed of searchSeeds(Number(DRAWS ?? sized(seeds)), 1)) {
    const nodes = 2 + seed % 4;
    const cluster = new Cluster(program, { nodes, seed, ...options });
    try {
      await test(cluster, new Network(cluster, maxLatency), seed);
    } catch (cause) {
      const flags = options.args?.join(" ") || "no flags";
      throw new Error(`The test fails on seed ${seed} with ${flags}.`, {
        cause,
      });
    }
  }
}

/**
 * Asserts that no drawn network takes a figure above its limit. With `DRAWS`,
 * also prints the worst value of each figure.
 *
 * @param measure returns the figures that apply to a network
 */
export async function assertBounds<Figure extends string>(
  program: Program,
  { limits, ...options }: DrawOptions & { limits: Record<Figure, number> },
  measure: (
    cluster: Cluster,
    network: Network,
  ) => Promise<Partial<Record<NoInfer<Figure>, number>>>,
): Promise<void> {
  const worst = new Map<Figure, { value: number; seed: number }>();
  await onDrawnNetworks(program, options, async (cluster, network, seed) => {
    const figures = await measure(cluster, network);
    for (const figure of Object.keys(figures) as Figure[]) {
      // Rounding removes the error of sums of fractional times.
      const value = Math.round(figures[figure] ?? -Infinity);
      if (value > (worst.get(figure)?.value ?? -Infinity)) {
        worst.set(figure, { value, seed });
      }
    }
  });
  assert.ok(worst.size > 0, "No figure was measured.");
  const broken = [...worst].flatMap(([figure, { value, seed }]) => {
    const text = `${figure}: ${value} on seed ${seed} (limit ${
      limits[figure]
    })`;
    if (DRAWS) console.log(text);
    return value > limits[figure] ? [text] : [];
  });
  assert.deepEqual(broken, []);
}
