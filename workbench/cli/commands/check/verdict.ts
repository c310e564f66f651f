/**
 * The verdict on a checked history, as it is printed and stored.
 *
 * @module
 */
import { CompactHistory } from "@glomers/checkers/encoding";
import {
  findingsOf,
  type Reported,
  reported,
} from "@glomers/checkers/findings";
import {
  asMaelstrom,
  type CheckResult,
  type MaelstromVerdict,
  type Quantiles,
  quantiles,
  type Validity,
} from "@glomers/checkers/history";
import { latenciesOf } from "@glomers/checkers/run";
import {
  countOutcomes,
  type OutcomeCounts,
  type Prepared,
} from "@glomers/checkers/pipeline";

/** The verdict on a history, with its findings and statistics. */
export interface HistoryVerdict extends Reported {
  readonly valid: Validity;
  readonly asMaelstrom: MaelstromVerdict;
  readonly checked: CheckResult;
  /**
   * Latencies of successful operations in ms, by quantile: 0, 0.5, 0.95, 0.99,
   * 1.
   */
  readonly latencies: Quantiles;
  /** The number of operations that clients invoked. */
  readonly operations: number;
  readonly outcomes: OutcomeCounts;
  readonly notes: readonly string[];
}

/** Adds the statistics of a history to the library's result. */
export function verdictOn(
  prepared: Prepared,
  checked: CheckResult,
): HistoryVerdict {
  const { history } = prepared;
  const isCompact = history instanceof CompactHistory;
  const latencies = () =>
    isCompact ? quantiles(history.latencies()) ?? {} : latenciesOf(history);
  const outcomes = countOutcomes(history, prepared.recordedCount);
  return {
    valid: checked.valid,
    asMaelstrom: asMaelstrom([checked]),
    checked,
    latencies: prepared.hasTimestamps ? latencies() : {},
    operations: outcomes.checked + outcomes.failed + outcomes.indeterminate,
    outcomes,
    ...reported(findingsOf(checked)),
    notes: checked.notes ?? [],
  };
}

/** Formats counts as `5 (3 checked, 1 failed, 1 indeterminate, 0 ignored)`. */
export function formatOutcomes(outcomes: OutcomeCounts, noun = ""): string {
  const counts = Object.entries(outcomes);
  const total = counts.reduce((sum, [, count]) => sum + count, 0);
  const parts = counts.map(([outcome, count]) => `${count} ${outcome}`);
  return `${total}${noun && ` ${noun}`} (${parts.join(", ")})`;
}
