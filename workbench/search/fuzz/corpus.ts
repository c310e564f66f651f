/**
 * Remembers a run for each behavior that the search has reached. A mutation
 * repeats such a run until a rare behavior has just occurred, aims a fault at
 * the node that showed it, and continues with different faults. Another kind of
 * mutation keeps the settings and the fault plan, and changes the seed.
 *
 * @module
 */
import { type Behaviors } from "@glomers/cluster/faults";
import { type Random } from "@glomers/cluster";
import { type SearchSpace } from "./search_space.ts";
import { type FuzzJob } from "./swarm.ts";

/** The cheapest known way to reach a behavior. */
interface Entry {
  job: FuzzJob;
  /** The virtual time at which the behavior occurs in that run, in ms. */
  time: number;
  /** The node at which it occurs. */
  node: string;
  /** The number of runs that reached the behavior or were derived from it. */
  visits: number;
}

/** The number of random entries among which the least visited is mutated. */
const TOURNAMENT_SIZE = 64;

/**
 * The number of behaviors to remember. It bounds the memory for a program whose
 * messages have unlimited variety.
 */
export const MAX_BEHAVIORS = 200_000;

/**
 * The range of the number of requests before and after the point of mutation.
 */
const MIN_REQUESTS = 64;
const MAX_REQUESTS = 4096;

/**
 * The probability that a mutation changes the seed instead of the later faults.
 */
const RESEED_CHANCE = 0.5;

/** Returns the number of requests that a run makes until a given time. */
const requestsUntil = ({ run }: FuzzJob, time: number): number =>
  run.rate * time / 1000;

export class Corpus {
  readonly #byBehavior = new Map<number, Entry>();
  readonly #entries: Entry[] = [];

  add(job: FuzzJob, { hashes, times, nodes }: Behaviors): void {
    for (const [i, hash] of hashes.entries()) {
      const time = times[i];
      const entry = this.#byBehavior.get(hash);
      if (entry === undefined) {
        if (this.#entries.length >= MAX_BEHAVIORS) continue;
        const added = { job, time, node: nodes[i], visits: 1 };
        this.#byBehavior.set(hash, added);
        this.#entries.push(added);
        continue;
      }
      entry.visits++;
      if (requestsUntil(job, time) < requestsUntil(entry.job, entry.time)) {
        entry.job = job;
        entry.time = time;
        entry.node = nodes[i];
      }
    }
  }

  /**
   * Derives a run from an entry, or returns undefined if no entry is suitable.
   */
  mutate(
    { fixed }: SearchSpace,
    seed: string,
    random: Random,
  ): FuzzJob | undefined {
    // A run that is twice as long is half as likely.
    const requests = Math.min(
      MAX_REQUESTS,
      MIN_REQUESTS / (1 - random.float()),
    );
    const entry = this.#chooseEntry(requests, random);
    if (entry === undefined) return undefined;
    entry.visits++;
    const { job: { run, faultPlan }, time, node } = entry;
    if (random.chance(RESEED_CHANCE)) {
      return { run: { ...run, seed }, faultPlan };
    }
    const from = time + 1;
    const prefix = faultPlan.phases.filter((phase) => phase.from < from);
    const remaining = Math.min(faultPlan.horizon, 1000 * requests / run.rate);
    const seconds = Math.min((time + remaining) / 1000, run.timeLimit + 1);
    const timeLimit = fixed.includes("timeLimit")
      ? run.timeLimit
      : Number(seconds.toPrecision(3));
    return {
      run: { ...run, timeLimit },
      faultPlan: {
        ...faultPlan,
        phases: [...prefix, { from, seed, target: node }],
      },
    };
  }

  /**
   * Chooses a rare behavior that can be reached within a number of requests.
   */
  #chooseEntry(requests: number, random: Random): Entry | undefined {
    if (this.#entries.length === 0) return undefined;
    return Array.from(
      { length: TOURNAMENT_SIZE },
      () => random.pick(this.#entries),
    )
      .filter(({ job, time }) => requestsUntil(job, time) <= requests)
      .sort((a, b) => a.visits - b.visits).at(0);
  }
}
