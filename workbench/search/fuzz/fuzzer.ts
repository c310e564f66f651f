/**
 * Searches for a failing run within a search space. The lab also imports this
 * module, so the module must work in a browser.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import { type SeedRunner } from "../seeds.ts";
import { type Verdict } from "../verdict.ts";
import { Corpus } from "./corpus.ts";
import { type SearchSpace } from "./search_space.ts";
import { drawJob, type FuzzJob } from "./swarm.ts";

/**
 * The techniques of a search. Each strategy adds to the previous one, and the
 * benchmark compares them.
 *
 * - `swarm`: random settings and faults at random times
 * - `aimed`: also faults that are aimed at events
 * - `guided`: also continuations of the runs that reached rare behaviors
 */
export type Strategy = "swarm" | "aimed" | "guided";

/** A finished run. */
export interface FuzzResult {
  /** The run's position in the search, from 1. */
  readonly number: number;
  readonly job: FuzzJob;
  readonly verdict: Verdict;
}

/** A run that has been started. */
interface Attempt extends Omit<FuzzResult, "verdict"> {
  verdict?: Verdict;
}

/** The share of the runs that continue an earlier run. */
const MUTATION_SHARE = 0.25;

/** The limits of {@linkcode feedbackDelay}. */
const MIN_FEEDBACK_DELAY = 16;
const MAX_FEEDBACK_DELAY = 2048;

/**
 * Returns how many of its most recent predecessors a run ignores. These runs
 * may still be in progress. Because the number does not depend on their speed
 * or on the number of cores, a seed selects the same runs on every machine.
 */
function feedbackDelay(number: number): number {
  return Math.min(
    MAX_FEEDBACK_DELAY,
    MIN_FEEDBACK_DELAY + Math.floor(number / 8),
  );
}

/**
 * Returns whether a verdict shows a bug, as opposed to a run that was too long.
 */
export const isFailure = ({ valid, wasTooLong }: Verdict): boolean =>
  valid === false && !wasTooLong;

export class Fuzzer {
  readonly #corpus = new Corpus();
  /** The finished runs that have not influenced the search yet, in order. */
  readonly #feedback: FuzzResult[] = [];
  #started = 0;
  #finished = 0;
  /** The number of runs that were drawn from scratch. */
  #drawn = 0;

  constructor(
    private readonly space: SearchSpace,
    private readonly strategy: Strategy = "guided",
  ) {}

  /**
   * Runs the search on all of a runner's workers, and yields the results in
   * order. The search ends with the first failure.
   *
   * @param mayStart returns whether the run with a given number may start
   */
  async *run(
    runner: Pick<SeedRunner, "size" | "run">,
    mayStart: (number: number) => boolean,
  ): AsyncGenerator<FuzzResult> {
    const attempts: Attempt[] = [];
    const running = new Set<Promise<void>>();
    let hasFailed = false;
    const start = (attempt: Attempt) => {
      attempts.push(attempt);
      const done = runner.run(attempt.job).then((verdict) => {
        attempt.verdict = verdict;
        hasFailed ||= isFailure(verdict);
        running.delete(done);
      });
      // A rejected run stays in the set, so `Promise.race` rethrows its error.
      done.catch(() => {});
      running.add(done);
    };
    for (;;) {
      // Keep one run in the queue, so that no worker waits for the next run.
      while (
        !hasFailed && running.size <= runner.size && this.#canDraw &&
        mayStart(this.#started + 1)
      ) start(this.#draw());
      if (attempts.length === 0) return;
      const [{ number, job, verdict }] = attempts;
      if (verdict === undefined) {
        await Promise.race(running);
        continue;
      }
      attempts.shift();
      this.#finished++;
      const result = { number, job, verdict };
      this.#feedback.push(result);
      yield result;
      if (isFailure(verdict)) return;
    }
  }

  /** Whether all runs on which the next run depends have finished. */
  get #canDraw(): boolean {
    const number = this.#started + 1;
    return this.#finished >= number - feedbackDelay(number);
  }

  #draw(): Attempt {
    const number = ++this.#started;
    const last = number - feedbackDelay(number);
    while (this.#feedback.length > 0 && this.#feedback[0].number <= last) {
      const [{ job, verdict: { adversary } }] = this.#feedback.splice(0, 1);
      if (adversary) this.#corpus.add(job, adversary.behaviors);
    }
    const { space, strategy } = this;
    const seed = `${space.base.seed}/${number}`;
    const random = new Random(seed).fork("corpus");
    const isMutation = strategy === "guided" && random.chance(MUTATION_SHARE);
    const mutation = isMutation
      ? this.#corpus.mutate(space, seed, random)
      : undefined;
    return {
      number,
      job: mutation ??
        drawJob(space, seed, ++this.#drawn, strategy !== "swarm"),
    };
  }
}
