/**
 * Checks a history that ends during transactions whose steps it would have listed
 * only in their completions, as after a test was stopped. Such a transaction may
 * have committed any write, including a delete.
 *
 * @module
 */
import { canonicalJson, counted } from "@glomers/common";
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
import { show } from "../reading/formats/format.ts";
import {
  stepsIn,
  type TransactionStep,
} from "../reading/normalize/rules/steps.ts";

/** The maximum number of assumed writes that the note names. */
const MAX_NAMED = 5;

/** How the test writes. */
interface Habits {
  /** Whether the transactions append to lists. */
  readonly isList: boolean;
  /** Whether some retry has reused the values of a failed transaction. */
  readonly hasRetries: boolean;
}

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

/**
 * Returns a test for the writes that an open transaction can have made. It cannot
 * have made one that another transaction or another key accounts for.
 */
function possibleWrites(
  all: readonly Pair[],
  hasRetries: boolean,
): (write: TransactionStep) => boolean {
  /** For each write, whether a retry may repeat it. */
  const mayRepeat = new Map<string, boolean>();
  /** The failed writes of each client since its last other outcome. */
  const failures = new Map<Op["process"], string[]>();
  const keyOfValue = new Map<string, string>();
  let sharesValues = false;
  for (const { invoke: { process, value: steps }, complete } of all) {
    const isFailed = complete?.type === "fail";
    const failed = failures.get(process) ?? [];
    for (const write of stepsIn(steps)) {
      const [name, key, value] = write;
      if (name === "r" || value === null) continue;
      const text = canonicalJson(write);
      mayRepeat.set(text, isFailed && mayRepeat.get(text) !== false);
      if (isFailed) failed.push(text);
      const [keyText, valueText] = [canonicalJson(key), canonicalJson(value)];
      sharesValues ||= (keyOfValue.get(valueText) ?? keyText) !== keyText;
      keyOfValue.set(valueText, keyText);
    }
    failures.set(process, isFailed || !complete ? failed : []);
  }
  const retried = new Set(
    all.filter(({ complete }) => !complete)
      .flatMap(({ invoke }) => failures.get(invoke.process) ?? []),
  );
  // A test may also number the values of each key on their own.
  const areUnique = !sharesValues && new Set(keyOfValue.values()).size > 1;
  return (write) => {
    const text = canonicalJson(write);
    return mayRepeat.has(text)
      ? mayRepeat.get(text)! && (hasRetries || retried.has(text))
      : !(areUnique && keyOfValue.has(canonicalJson(write[2])));
  };
}

function readersAfter(
  open: Op,
  history: History,
  { isList, hasRetries }: Habits,
): Reader[] {
  const all = pairs(history);
  const isPossible = possibleWrites(all, hasRetries);
  return all.flatMap(({ invoke, complete }) => {
    if (complete?.type !== "ok" || complete.index < open.index) return [];
    const needs = stepsIn(complete.value)
      .flatMap((step) => writesSeenBy(step, isList))
      .filter(isPossible);
    return needs.length > 0 ? [{ invoke, complete, needs }] : [];
  });
}

function describeAssumed(writes: readonly TransactionStep[]): string {
  const named = writes.slice(0, MAX_NAMED)
    .map(([, key, value]) => `${show(value)} to key ${show(key)}`);
  const more = writes.length - named.length;
  return "The history ends during transactions whose steps are unknown. It is " +
    `valid only if they wrote ${named.join(", ")}` +
    `${
      more > 0 ? ` and ${counted(more, "more value")}` : ""
    }, which is assumed. ` +
    "To check those reads, let the test finish its transactions.";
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
 */
export function checkWithOpenTransactions(
  history: History,
  check: (history: History) => CheckResult,
  habits: Habits,
): CheckResult {
  const result = check(history);
  const open = firstOpen(history);
  if (open === undefined) return result;
  const readers = readersAfter(open, history, habits);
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
    if (explained.valid === true) {
      const note = describeAssumed([...writes.values()]);
      const notes = [...explained.notes ?? [], note];
      return withoutOtherViolations({ ...explained, notes });
    }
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
