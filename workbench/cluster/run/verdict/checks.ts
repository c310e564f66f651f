/**
 * The checks that apply to every run, whether the run has just ended or was
 * loaded from stored results.
 *
 * @module
 */
import { findingsOf, reported } from "@glomers/checkers/findings";
import {
  type CheckResult,
  combine,
  type History,
  NEMESIS,
} from "@glomers/checkers/history";
import {
  checkAvailability,
  checkFailover,
  checkRecovery,
  checkStats,
  latenciesOf,
} from "@glomers/checkers/run";
import { type RunOptions } from "../../run_options.ts";
import { type TestResult } from "../test_result.ts";

/** The results of a run's three checkers. */
type Results = Pick<TestResult, "stats" | "availability" | "workload">;

/** The parts of a run's result that depend only on its history. */
export type Checks = Results & Pick<TestResult, "latencies" | "operations">;

/**
 * Adds the checks of availability, recovery and failover to a workload's own
 * result.
 *
 * @param neverOk the types of operation that are not expected to succeed
 */
export function checkRun(
  options: RunOptions,
  history: History,
  checked: CheckResult,
  neverOk?: readonly string[],
): Checks {
  return {
    stats: checkStats(history, { neverOk }),
    availability: checkAvailability(history, options.availability, neverOk),
    workload: combineInvalidFirst(
      checked,
      checkRecovery(history, options.recoversWithinSeconds, neverOk),
      checkFailover(history, options.nodeIds, options.failoverWithinSeconds),
    ),
    latencies: latenciesOf(history),
    operations: countOperations(history),
  };
}

/**
 * Combines the results of the three checkers. If no operation succeeded, the
 * finding about the lack of successful operations is listed first.
 */
export function overall(
  { stats, availability, workload }: Results,
): CheckResult {
  return stats.details?.okCount === 0
    ? combine(stats, availability, workload)
    : combineInvalidFirst(workload, availability, stats);
}

/** Combines results, and lists the findings of the invalid ones first. */
function combineInvalidFirst(...results: readonly CheckResult[]): CheckResult {
  const combined = combine(...results);
  if (combined.valid !== false) return combined;
  const rank = ({ valid }: CheckResult): number => Number(valid !== false);
  const ranked = results.toSorted((a, b) => rank(a) - rank(b));
  return { ...combined, ...reported(ranked.flatMap(findingsOf)) };
}

/** Counts the operations that clients invoked. */
const countOperations = (history: History): number =>
  history.reduce(
    (count, { type, process }) =>
      count + Number(type === "invoke" && process !== NEMESIS),
    0,
  );
