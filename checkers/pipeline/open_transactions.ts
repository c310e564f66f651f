/**
 * Checks a history that ends during transactions whose steps it would have listed
 * only in their completions, as after a test was stopped. Such a transaction may
 * have committed any write, including a delete.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import { findingsOf } from "../findings/from_prose.ts";
import { withoutOtherViolations } from "../findings/isolation_table.ts";
import { type CheckResult } from "../findings/result.ts";
import { unknownResult } from "../findings/unknown_result.ts";
import {
  forEachPair,
  type History,
  type Op,
  type Pair,
  pairs,
} from "../history/history.ts";
import {
  stepsIn,
  type TransactionStep,
} from "../reading/normalize/rules/steps.ts";

/** A committed transaction that may have read from an open one. */
interface Reader extends Required<Pair> {
  /** The writes without a known writer that would explain its reads. */
  readonly needs: readonly TransactionStep[];
}

/** Returns the invocation of the first transaction that never listed its steps. */
function firstOpen(history: History): Op | undefined {
  const isUnlisted = ({ f, value }: Op): boolean =>
    f === "txn" && Array.isArray(value) && value.length === 0;
  if (!history.some(isUnlisted)) return undefined;
  let first: Op | undefined;
  forEachPair(history, ({ invoke, complete }) => {
    if (complete === undefined && isUnlisted(invoke)) first ??= invoke;
  });
  return first;
}

/** Returns the writes whose effects a step has read. */
function writesSeenBy(
  [name, key, value = null]: TransactionStep,
  isList: boolean,
): TransactionStep[] {
  if (name !== "r") return [];
  return isList
    ? (Array.isArray(value) ? value : []).map((
      element,
    ) => ["append", key, element])
    : [["w", key, value]];
}

function readersAfter(open: Op, history: History, isList: boolean): Reader[] {
  const all = pairs(history);
  // A retry may reuse the values of a failed transaction, so those are not known.
  const known = new Set(
    all.filter(({ complete }) => complete?.type !== "fail")
      .flatMap(({ invoke }) => stepsIn(invoke.value))
      .filter(([name, , value]) => name !== "r" && value !== null)
      .map((step) => canonicalJson(step)),
  );
  return all.flatMap(({ invoke, complete }) => {
    if (complete?.type !== "ok" || complete.index < open.index) return [];
    const needs = stepsIn(complete.value)
      .flatMap((step) => writesSeenBy(step, isList))
      .filter((write) => !known.has(canonicalJson(write)));
    return needs.length > 0 ? [{ invoke, complete, needs }] : [];
  });
}

const withChanges = (
  history: History,
  changes: ReadonlyMap<number, Partial<Op>>,
): History =>
  history.map((op) =>
    changes.has(op.index) ? { ...op, ...changes.get(op.index) } : op
  );

/**
 * Returns Valid if the history is valid with some steps of the open transactions,
 * and Invalid only if it is so without every read that they may have affected.
 *
 * @param isList whether the transactions append to lists
 */
export function checkWithOpenTransactions(
  history: History,
  check: (history: History) => CheckResult,
  isList: boolean,
): CheckResult {
  const result = check(history);
  const open = firstOpen(history);
  if (open === undefined) return result;
  const readers = readersAfter(open, history, isList);
  if (readers.length === 0) return result;
  if (result.valid !== false) return withoutOtherViolations(result);

  // The reads of an indeterminate transaction are not checked.
  const certain = check(withChanges(
    history,
    new Map(
      readers.map((
        { invoke, complete },
      ) => [complete.index, { type: "info", value: invoke.value }]),
    ),
  ));
  if (certain.valid === false) return certain;

  const writes = new Map(
    readers.flatMap(({ needs }) => needs).filter(([, , value]) =>
      value !== null
    )
      .map((write) => [canonicalJson(write), write]),
  );
  if (writes.size > 0) {
    const explained = check(
      withChanges(
        history,
        new Map([[open.index, { value: [...writes.values()] }]]),
      ),
    );
    if (explained.valid === true) return withoutOtherViolations(explained);
  }
  return unknownResult(
    "ambiguous-input",
    "The history is invalid unless an open transaction explains a read",
    "The history ends during a transaction whose steps are unknown, and which may " +
      "have written or deleted what another one read. Let the test finish its " +
      `transactions. ${findingsOf(result).at(0)?.details[0] ?? ""}`,
    [open.index],
  );
}
