/**
 * Checks what a primary key guarantees at every isolation level: the transactions
 * that create a row alternate with those that remove it.
 *
 * An exact order of events counts even if the model ignores real time. A database
 * cannot accept a second INSERT on the strength of a DELETE that has yet to begin.
 *
 * @module
 */
import { Status } from "../../../findings/anomalies.ts";
import { type CheckResult } from "../../../findings/result.ts";
import { say } from "../../../findings/sentence.ts";
import { nameOf } from "../../../findings/words.ts";
import { NIL, type Transactions } from "../transactions.ts";
import { MAX_STEPS, unexplainedResult } from "./results.ts";
import { type RowStatement } from "./statements.ts";
import { type Start, type Table } from "./table.ts";

/** Whether a row exists, or undefined if that is not known. */
type Existence = boolean | undefined;

/** The net effect of one transaction's writes on the existence of a row. */
interface Change {
  readonly txn: number;
  readonly before: Existence;
  after: Existence;
}

/** Transactions that created a row, or removed it, once too often. */
interface Excess {
  readonly isCreation: boolean;
  readonly txns: readonly number[];
}

function existenceBefore({ seen, observation }: RowStatement): Existence {
  if (seen === "present") return true;
  return seen === "absent" && observation?.f === "insert" ? false : undefined;
}

function existenceAfter(
  { effect, seen, written, observation }: RowStatement,
): Existence {
  if (effect === "deletes") return false;
  if (seen === "present" || observation?.f === "insert") return true;
  // A write of null may be a delete, and an UPDATE without a count may have missed.
  return written === NIL || observation?.f === "update" ? undefined : true;
}

/** Returns the changes of a row, or the transaction that contradicts itself. */
function changesOf(
  statements: readonly RowStatement[],
  { status }: Transactions,
): Change[] | Excess {
  const changes: Change[] = [];
  for (const statement of statements) {
    const { txn, written } = statement;
    if (written === undefined) continue;
    // The results of an indeterminate transaction are not checked.
    const isCommitted = status[txn] === Status.ok;
    const before = isCommitted ? existenceBefore(statement) : undefined;
    const after = existenceAfter(statement);
    const own = changes.at(-1);
    if (own?.txn !== txn) {
      changes.push({ txn, before, after });
      continue;
    }
    if (before === !after && own.after === after) {
      return { isCreation: !before, txns: [txn] };
    }
    own.after = after;
  }
  return changes;
}

/** Finds the first commit that no earlier change can have made room for. */
function firstExcess(
  changes: readonly Change[],
  isCreation: boolean,
  existsAtFirst: boolean,
  { ops, invocations }: Transactions,
  hasExactOrder: boolean,
): Excess | undefined {
  const certain = changes
    .filter(({ before, after }) =>
      before === !isCreation &&
      after === isCreation
    )
    .sort((a, b) => ops[a.txn].index - ops[b.txn].index);
  const reversals = changes.filter(({ before, after }) =>
    before !== !isCreation && after !== isCreation
  );
  const free = Number(existsAtFirst !== isCreation);
  const excess = certain.findIndex(({ txn }, i) => {
    if (i < free) return false;
    const reversal = reversals.at(i - free);
    return reversal === undefined ||
      hasExactOrder && invocations[reversal.txn].index > ops[txn].index;
  });
  if (excess === -1) return undefined;
  const txns = [
    ...certain.slice(0, excess + 1),
    ...reversals.slice(0, excess - free),
  ]
    .map(({ txn }) => txn)
    .sort((a, b) => ops[a].index - ops[b].index);
  return { isCreation, txns };
}

/** Reports the first duplicate key or double delete, if there is one. */
export function primaryKeyResult(
  txns: Transactions,
  model: string,
  { rows }: Table,
  { hasNoRows = false, hasExactOrder = false }: Start,
): CheckResult | undefined {
  for (const { key, statements, startsAbsent } of rows) {
    const changes = changesOf(statements, txns);
    const excessFrom = (exists: boolean): Excess | undefined =>
      Array.isArray(changes)
        ? firstExcess(changes, true, exists, txns, hasExactOrder) ??
          firstExcess(changes, false, exists, txns, hasExactOrder)
        : changes;
    const excesses = (hasNoRows || startsAbsent ? [false] : [false, true])
      .map(excessFrom);
    if (!excesses.every((excess) => excess !== undefined)) continue;
    // The start that explains more of the history leaves the real violation.
    const [excess] = excesses.sort((a, b) => b.txns.length - a.txns.length);
    return unexplainedResult(txns.history, model, {
      headline: excess.isCreation
        ? say`A row for ${nameOf(key)} was inserted although it existed`
        : say`A row for ${nameOf(key)} was deleted although it was missing`,
      operations: excess.txns.slice(-MAX_STEPS).map((txn) =>
        txns.ops[txn].index
      ),
      keys: [key],
      remarks: [
        excess.isCreation
          ? say`The row was inserted more often than it can have been missing, which a primary key rules out at every isolation level. This assumes that no INSERT overwrites a row.`
          : say`The row was deleted more often than it can have existed, which a primary key rules out at every isolation level.`,
      ],
    });
  }
  return undefined;
}
