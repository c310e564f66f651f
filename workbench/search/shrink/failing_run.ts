/**
 * The vocabulary that all stages of shrinking share.
 *
 * @module
 */
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Verdict } from "../verdict.ts";

/** A failing run and its verdict. */
export interface FailingRun {
  readonly run: SimulatedRun;
  readonly verdict: Verdict;
}

/**
 * Checks whether two runs are both invalid, and the second has the main anomaly
 * of the first and leads with the same type of finding. An unknown verdict may
 * list anomalies, but it is not a failure.
 */
export function showsSameFailure(original: Verdict, other: Verdict): boolean {
  return original.valid === false && other.valid === false &&
    other.kinds.includes(original.kinds[0]) &&
    other.findings[0]?.type === original.findings[0]?.type;
}

/** The fractions to which a run is cut short, from the shortest. */
const FRACTIONS = [
  1 / 32,
  1 / 16,
  1 / 8,
  1 / 4,
  3 / 8,
  1 / 2,
  5 / 8,
  3 / 4,
  7 / 8,
];

/** The shortest time limit to which a run is cut, in seconds. */
const MIN_TIME_LIMIT = 0.25;

/** Returns runs that end earlier than a run, but begin in the same way. */
function shorterRuns(run: SimulatedRun): SimulatedRun[] {
  return FRACTIONS
    .map((fraction) => Number((fraction * run.timeLimitSeconds).toPrecision(2)))
    .filter((timeLimitSeconds) =>
      MIN_TIME_LIMIT <= timeLimitSeconds &&
      timeLimitSeconds < run.timeLimitSeconds
    )
    .map((timeLimitSeconds) => ({ ...run, timeLimitSeconds }));
}

/** The factor by which a run outlasts the estimated time of its finding. */
const MARGIN = 1.25;

/** Returns the shortest cut of a run that should still reach its finding. */
export function endingAfterFinding(
  { run, verdict: { citedOperations = [], mainOperations } }: FailingRun,
): SimulatedRun | undefined {
  if (citedOperations.length === 0) return undefined;
  const share = (Math.max(...citedOperations) + 1) / mainOperations;
  return shorterRuns(run)
    .find(({ timeLimitSeconds }) =>
      timeLimitSeconds >= MARGIN * share * run.timeLimitSeconds
    );
}

/**
 * Cuts off the part of a run that follows its failure, by bisection.
 *
 * @param adopt tries a run, and returns whether it has the same failure
 */
export async function truncate(
  run: SimulatedRun,
  adopt: (shorter: SimulatedRun) => Promise<boolean>,
): Promise<void> {
  let runs = shorterRuns(run);
  while (runs.length > 0) {
    const middle = Math.floor(runs.length / 2);
    runs = await adopt(runs[middle])
      ? runs.slice(0, middle)
      : runs.slice(middle + 1);
  }
}
