/**
 * Explains a failing run without shrinking it.
 *
 * @module
 */
import { type Explanation } from "@glomers/analysis/explanation";
import { explainFailure } from "../explanation/explain_failure.ts";
import { type Seeds } from "../seeds.ts";
import { ShrinkBudget } from "../shrink/budget.ts";
import { anchored, type FailingRun } from "../shrink/failing_run.ts";

/** The largest number of replays. */
const RUNS = 30;

/** Returns the explanation, unless the failure does not repeat or is too long. */
export async function explainAsItIs(
  failure: FailingRun,
  seeds: Seeds,
  signal: AbortSignal,
): Promise<Explanation | undefined> {
  const { explanation } = await explainFailure(
    { ...failure, run: anchored(failure) },
    new ShrinkBudget(seeds, RUNS, { signal }),
    { isMinimal: false },
  );
  return explanation;
}

/** Checks whether a run is the replay of one that `fuzz` or shrinking produced. */
export const isFromSearch = (run: FailingRun["run"]): boolean =>
  run.timedRandomness || run.keepOps !== undefined;
