/**
 * Lists the statements that access each row, with what they found and what they
 * did to its existence.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import { Status } from "../../../findings/anomalies.ts";
import { recordsDeletes } from "../../../findings/deletes.ts";
import {
  type Observation,
  observationsOf,
  type Seen,
} from "../../../history/observation.ts";
import { NIL, type Transactions } from "../transactions.ts";

/** A read, a write or a refused write of a transaction that may have committed. */
export interface RowStatement {
  readonly txn: number;
  /** The version that a read returned, or that a write stored. */
  readonly read?: number;
  readonly written?: number;
  readonly observation?: Observation;
  seen?: Seen;
  /** A write that may have found no row counts as creating one. */
  effect?: "creates" | "deletes";
}

export interface Row {
  readonly key: unknown;
  /** The statements by the invocation of their transactions, and then in program order. */
  readonly statements: RowStatement[];
  /** Whether the log shows that the row did not exist at first. */
  startsAbsent: boolean;
}

/** Returns the rows of `txns.keys`, followed by those that only refused writes name. */
export function rowsOf(txns: Transactions, hasRealTime: boolean): Row[] {
  const { start, isWrite, key, version, status, invocations } = txns;
  const newRow = (key: unknown): Row => ({
    key,
    statements: [],
    startsAbsent: false,
  });
  const numbered = txns.keys.map(newRow);
  const rows = new Map(numbered.map((row) => [canonicalJson(row.key), row]));
  for (const [txn, invocation] of invocations.entries()) {
    if (status[txn] === Status.fail) continue;
    const observations = observationsOf(invocation);
    let next = 0;
    for (let m = start[txn]; m <= start[txn + 1]; m++) {
      let own: Observation | undefined;
      while (observations.at(next)?.step === m - start[txn]) {
        const observation = observations[next++];
        const { key, seen, isRefused } = observation;
        if (isRefused) {
          rows.getOrInsert(canonicalJson(key), newRow(key))
            .statements.push({ txn, observation, seen });
        } else own = observation;
      }
      if (m === start[txn + 1]) break;
      numbered[key[m]].statements.push(
        isWrite[m] === 1
          ? writeOf(txn, version[m], own, recordsDeletes(invocation))
          : { txn, read: version[m] },
      );
    }
  }
  for (const row of rows.values()) {
    const writes = row.statements.filter(({ read }) => read === undefined);
    settleUncountedUpdates(writes, txns);
    row.startsAbsent = startsAbsent(writes, txns, hasRealTime);
  }
  return [...rows.values()];
}

function writeOf(
  txn: number,
  written: number,
  observation: Observation | undefined,
  mayDelete: boolean,
): RowStatement {
  const { f, seen } = observation ?? {};
  // A row whose value is set to NULL still exists.
  if (written === NIL && mayDelete && f !== "update" && f !== "insert") {
    return { txn, written, observation, seen, effect: "deletes" };
  }
  const effect = seen === "present" ? undefined : "creates";
  return { txn, written, observation, seen, effect };
}

function isInsert({ observation }: RowStatement): boolean {
  return observation?.f === "insert" && !observation.isRefused;
}

/**
 * If one committed INSERT is the only write other than UPDATEs, lets each later
 * UPDATE find its row. One that overlaps the INSERT may have changed no row.
 */
function settleUncountedUpdates(
  writes: readonly RowStatement[],
  { status, ops, invocations }: Transactions,
): void {
  const { update: updates = [], other = [] } = Object.groupBy(
    writes.filter(({ written }) => written !== undefined),
    ({ observation }) => observation?.f === "update" ? "update" : "other",
  );
  const [insert] = other;
  if (
    other.length !== 1 || !isInsert(insert) || status[insert.txn] !== Status.ok
  ) return;
  for (const update of updates) {
    update.effect = undefined;
    if (invocations[update.txn].index > ops[insert.txn].index) {
      update.seen ??= "present";
    }
  }
}

/**
 * Checks whether a key was missing before any delete began. Otherwise its row
 * may be older than the history, even if reads return null.
 */
function startsAbsent(
  writes: readonly RowStatement[],
  { status, ops, invocations }: Transactions,
  hasRealTime: boolean,
): boolean {
  const deletion = writes.find(({ effect }) => effect === "deletes");
  if (deletion !== undefined && !hasRealTime) return false;
  const deadline = deletion ? invocations[deletion.txn].index : Infinity;
  // An INSERT that may overwrite counts only if it precedes all other writes.
  const precedesOthers = (insert: RowStatement): boolean =>
    writes.every(({ txn }) =>
      txn === insert.txn || invocations[txn].index > ops[insert.txn].index
    );
  return writes.some((write, i) =>
    status[write.txn] === Status.ok && ops[write.txn].index < deadline &&
    (write.seen === "absent" ||
      i === 0 && isInsert(write) && precedesOthers(write))
  );
}
