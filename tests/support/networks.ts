/**
 * Networks that are drawn from a seed. A test that chooses its own faults only
 * covers the cases that its author thought of.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { Cluster, type ClusterOptions } from "./cluster.ts";
import { searchSeeds, sized } from "./sizes.ts";

const SERVICES: readonly string[] = ["lin-kv", "seq-kv", "lin-tso"];

/** The number of requests in a burst. */
const BURST_SIZES = [1, 1, 3, 20, 200];
/** The time between the requests of a burst, in ms. */
const BURST_GAPS = [0, 1, 3, 10];

/** The links between a cluster's servers, each of which has one direction. */
export class Network {
  readonly #latencies = new Map<string, number>();
  /** The time at which each cut link heals. */
  readonly #cutUntil = new Map<string, number>();

  /** Draws the latencies. Bugs favor the extremes, so those are frequent. */
  constructor(private readonly cluster: Cluster, maxLatency: number) {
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
  test: (cluster: Cluster, network: Network) => Promise<void>,
): Promise<void> {
  for (const seed of searchSeeds(sized(seeds), 1)) {
    const nodes = 2 + seed % 4;
    const cluster = new Cluster(program, { nodes, seed, ...options });
    try {
      await test(cluster, new Network(cluster, maxLatency));
    } catch (cause) {
      const flags = options.args?.join(" ") || "no flags";
      throw new Error(`The test fails on seed ${seed} with ${flags}.`, {
        cause,
      });
    }
  }
}
