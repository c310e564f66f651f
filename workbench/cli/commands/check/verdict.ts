/**
 * The verdict on a checked history, as it is printed and stored.
 *
 * @module
 */
import { CompactHistory } from "../../../../checkers/compact/compact_history.ts";
import { findingsOf } from "../../../../checkers/findings/from_prose.ts";
import {
  type Reported,
  reported,
} from "../../../../checkers/findings/stories.ts";
import {
  asMaelstrom,
  type CheckResult,
  type MaelstromVerdict,
  type Quantiles,
  quantiles,
  type Validity,
} from "../../../../checkers/result.ts";
import { latenciesOf } from "../../../../checkers/run/latencies.ts";
import { type History } from "../../../../checkers/history.ts";
import { countOperations } from "../../../run/verdict/checks.ts";

/** The verdict on a history, with its findings and statistics. */
export interface Verdict extends Reported {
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
  readonly notes: readonly string[];
}

/**
 * Builds the verdict from a checker's result.
 *
 * @param notes the assumptions that were made in reading the history
 * @param isTimed whether the history has real timestamps
 */
export function verdictOn(
  history: History | CompactHistory,
  checked: CheckResult,
  notes: readonly string[],
  isTimed: boolean,
): Verdict {
  const isCompact = history instanceof CompactHistory;
  const latencies = () =>
    isCompact ? quantiles(history.latencies()) ?? {} : latenciesOf(history);
  return {
    valid: checked.valid,
    asMaelstrom: asMaelstrom([checked]),
    checked,
    latencies: isTimed ? latencies() : {},
    operations: isCompact
      ? history.annotations.operationCount
      : countOperations(history),
    ...reported(findingsOf(checked)),
    notes: [...notes, ...checked.notes ?? []],
  };
}
