/**
 * Limits the effort of shrinking, in runs and in time. With a limit of runs alone,
 * the result is the same on every machine.
 *
 * @module
 */
import { type Seeds } from "../seeds.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";

/** The number of messages for which a long run counts as one more run. */
const MESSAGES_PER_RUN = 2000;

/** The interval at which the clock is read during a run, in ms. */
const POLL_INTERVAL = 100;

/** A function that returns the seconds that have been spent. */
export type Stopwatch = () => number;

/** Starts to measure real time. */
export function startStopwatch(): Stopwatch {
  const start = performance.now();
  return () => (performance.now() - start) / 1000;
}

/** The limits of a budget besides its number of runs. */
interface Limits {
  /** The reading of the stopwatch at which the budget ends. */
  readonly seconds?: number;
  /** @default the real time since the budget was created */
  readonly stopwatch?: Stopwatch;
  /** A signal that ends the budget, and may close the runner. */
  readonly signal?: AbortSignal;
  /** The number of runs that each node of a slow program counts as. */
  readonly nodeCost?: number;
}

/** A runner that yields no more verdicts once its budget is spent. */
export class ShrinkBudget implements Seeds {
  /** The number of runs so far. */
  runs = 0;
  /** The limit because of which a run was refused, if any. */
  stoppedBy: "runs" | "time" | "signal" | undefined;
  #remaining: number;
  /** The timer that watches the clock during a run. */
  #timer: ReturnType<typeof setInterval> | undefined;
  readonly #timeShare: () => number;
  readonly #signal: AbortSignal | undefined;
  readonly #nodeCost: number;

  constructor(
    private readonly seeds: Seeds,
    readonly maxRuns: number,
    { seconds = Infinity, stopwatch = startStopwatch(), signal, nodeCost = 0 }:
      Limits = {},
  ) {
    this.#remaining = maxRuns;
    this.#timeShare = () => stopwatch() / seconds;
    this.#signal = signal;
    this.#nodeCost = nodeCost;
  }

  /** The share of the runs or of the time that is spent, whichever is larger. */
  get spentShare(): number {
    return Math.max(1 - this.#remaining / this.maxRuns, this.#timeShare());
  }

  async *all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[J, Verdict]> {
    if (this.#refuses()) return;
    const wanted = Iterator.from(jobs);
    const limit = Math.ceil(this.#remaining);
    let count = 0;
    const results = this.seeds.all(this.#take(wanted, limit));
    for (let result; (result = await this.#next(results));) {
      if (count++ > 0 && this.#refuses()) return;
      this.runs++;
      const [{ run }, { messages }] = result;
      this.#remaining -= Math.max(1, this.#nodeCost * run.nodeIds.length) *
        (1 + Math.floor(messages / MESSAGES_PER_RUN));
      yield result;
    }
    if (this.#signal?.aborted) this.stoppedBy ??= "signal";
    if (count === limit && !wanted.next().done) this.stoppedBy ??= "runs";
  }

  abandon(): void {
    // The timer would otherwise abandon the next job, which has another budget.
    clearInterval(this.#timer);
    this.seeds.abandon?.();
  }

  /** Waits for the next result, but not beyond the deadline or the signal. */
  async #next<T>(results: AsyncGenerator<T>): Promise<T | undefined> {
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    const timer = setInterval(() => {
      if (this.#timeShare() < 1) return;
      this.stoppedBy ??= "time";
      resolve(undefined);
      this.abandon();
    }, POLL_INTERVAL);
    this.#timer = timer;
    try {
      return (await Promise.race([results.next(), late]))?.value;
    } catch (error) {
      if (!this.#signal?.aborted) throw error;
      return undefined; // The signal has closed the runner.
    } finally {
      clearInterval(timer);
    }
  }

  /** Yields the first jobs, and leaves the others in the iterator. */
  *#take<J>(jobs: Iterator<J>, count: number): Generator<J> {
    for (let taken = 0; taken < count; taken++) {
      const next = jobs.next();
      if (next.done) return;
      yield next.value;
    }
  }

  #refuses(): boolean {
    if (this.#signal?.aborted) this.stoppedBy ??= "signal";
    if (this.#timeShare() >= 1) this.stoppedBy ??= "time";
    if (this.#remaining <= 0) this.stoppedBy ??= "runs";
    return this.stoppedBy !== undefined;
  }
}
