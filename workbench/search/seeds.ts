/**
 * The interface for running many seeds, in processes or in web workers.
 *
 * @module
 */
import { type SeedJob, type Verdict } from "./verdict.ts";

/** A runner that simulates seeds in parallel. */
export interface Seeds {
  /** Runs the jobs and yields their verdicts in the same order. */
  all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[job: J, verdict: Verdict]>;
  /** Ends the unfinished jobs, whose verdicts the caller must then ignore. */
  abandon?(): void;
}

/** A runner that also accepts single jobs. */
export interface SeedRunner extends Seeds {
  /** The number of seeds that run in parallel. */
  readonly size: number;
  /** Runs a seed as soon as a worker is free. */
  run(job: SeedJob): Promise<Verdict>;
  /** Runs a seed in a fresh worker. */
  runAlone(job: SeedJob): Promise<Verdict>;
}

/** The number of further jobs that may run ahead after each verdict. */
const WINDOW_GROWTH = 1 / 8;

/**
 * Runs jobs concurrently and yields their verdicts in the order of the jobs.
 *
 * @param run queues a job and returns its verdict
 * @param ahead the maximum number of jobs that are started but not yet yielded
 * @param initial that number at first. It grows gradually, so that a caller who
 * stops at an early verdict wastes few runs.
 * @param runsAlone resolves to whether to yield a verdict before the next job starts
 */
export async function* inOrder<J extends SeedJob>(
  jobs: Iterable<J>,
  run: (job: J) => Promise<Verdict>,
  ahead: number,
  initial: number = ahead,
  runsAlone?: (verdict: Promise<Verdict>) => Promise<boolean>,
): AsyncGenerator<[job: J, verdict: Verdict]> {
  const begun: [J, Promise<Verdict>][] = [];
  const yieldFirst = async (): Promise<[J, Verdict]> => {
    const [job, verdict] = begun[0];
    const result: [J, Verdict] = [job, await verdict];
    begun.shift();
    return result;
  };
  let window = initial;
  for (const job of jobs) {
    const verdict = run(job);
    verdict.catch(() => {}); // yieldFirst rethrows the error later
    begun.push([job, verdict]);
    const isAlone = runsAlone && begun.length === 1 && await runsAlone(verdict);
    if (!isAlone && begun.length < Math.floor(window)) continue;
    yield await yieldFirst();
    window = Math.min(ahead, window + WINDOW_GROWTH);
  }
  while (begun.length > 0) yield await yieldFirst();
}

/** Runs one job, unless the runner refuses it. */
export async function runOne(
  seeds: Seeds,
  job: SeedJob,
): Promise<Verdict | undefined> {
  for await (const [, verdict] of seeds.all([job])) return verdict;
  return undefined;
}

/** Yields the results of a search until a signal closes its workers. */
export async function* untilInterrupted<T>(
  results: AsyncIterable<T>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  try {
    yield* results;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
