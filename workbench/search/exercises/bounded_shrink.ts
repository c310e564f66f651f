/**
 * Shrinks a failure with a limited number of runs, because a learner is waiting
 * for the result. The budget counts runs and not time, so the result is the
 * same on every machine.
 *
 * @module
 */
import { type Seeds } from "../seeds.ts";
import { type FailingRun, Shrinker } from "../shrinker.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";

/** The effort to spend on shrinking. */
interface Budget {
  /** The maximum number of runs in total. */
  readonly runs: number;
  /** The number of seeds with which each reduced setting is tried. */
  readonly attempts: number;
}

export const SHRINK_BUDGET: Budget = { runs: 200, attempts: 8 };

/** The budget for executables, which run much more slowly under the tracer. */
export const TRACED_SHRINK_BUDGET: Budget = { runs: 30, attempts: 2 };

interface ShrinkOptions {
  readonly runner: Seeds;
  readonly signal?: AbortSignal;
  /** Called whenever a smaller failing run is found. */
  readonly onSmaller: (smaller: FailingRun) => void;
}

/** Looks for smaller runs that fail in the same way as a failure. */
export async function shrinkWithinBudget(
  failure: FailingRun,
  { runner, signal, onSmaller }: ShrinkOptions,
): Promise<void> {
  const { run, verdict } = failure;
  // A run without messages was aborted, typically after a long timeout that
  // every smaller run would have to wait for too.
  if (verdict.messages === 0) return;
  const budget = run.isExecutable ? TRACED_SHRINK_BUDGET : SHRINK_BUDGET;
  const limited = limitRuns(runner, budget.runs, signal);
  await new Shrinker(limited, failure, onSmaller, budget.attempts).shrink();
}

/** Returns a runner that yields no more verdicts after a number of runs. */
function limitRuns(runner: Seeds, runs: number, signal?: AbortSignal): Seeds {
  let remaining = runs;
  return {
    async *all<J extends SeedJob>(
      jobs: Iterable<J>,
    ): AsyncGenerator<[J, Verdict]> {
      if (remaining === 0) return;
      for await (const result of runner.all([...jobs].slice(0, remaining))) {
        signal?.throwIfAborted();
        remaining--;
        yield result;
      }
    },
  };
}
