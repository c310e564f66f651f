/**
 * Brute-force checks of serializability and snapshot isolation. They try every
 * order, so they are slow but simple enough to trust.
 *
 * @module
 */

import { type History, type Op, pairs } from "../../history/history.ts";

type Mop = readonly [f: string, key: unknown, value: unknown];

interface Txn {
  readonly mops: readonly Mop[];
  /**
   * Whether the transaction is known to have committed, so its reads have
   * results.
   */
  readonly isOk: boolean;
  readonly process: Op["process"];
  readonly begin: number;
  /**
   * The index of the completion, or Infinity if the transaction is
   * indeterminate.
   */
  readonly end: number;
}

/**
 * The time order that an execution must respect: none, session order, real
 * time, or real time between transactions that share a key.
 */
export type Order = "any" | "session" | "realtime" | "key-realtime";

function possibleTransactions(history: History): Txn[] {
  return pairs(history)
    .filter(({ complete }) => complete?.type !== "fail")
    .map(({ invoke, complete }) => {
      const isOk = complete?.type === "ok";
      const shown = isOk ? complete : invoke;
      if (!Array.isArray(shown.value)) {
        throw new TypeError("expected a transaction");
      }
      return {
        mops: shown.value,
        isOk,
        process: invoke.process,
        begin: invoke.index,
        end: isOk ? complete.index : Infinity,
      };
    });
}

type State = ReadonlyMap<unknown, unknown>;

function isEqual(a: unknown, b: unknown): boolean {
  const text = (value: unknown) => JSON.stringify(value ?? null);
  const isEmpty = (value: unknown) => Array.isArray(value) && !value.length;
  return text(isEmpty(a) ? null : a) === text(isEmpty(b) ? null : b);
}

/**
 * Returns the state after a transaction, or undefined if its reads do not match
 * the state.
 */
function execute({ mops, isOk }: Txn, before: State): State | undefined {
  const state = new Map(before);
  for (const [f, key, value] of mops) {
    const old = state.get(key);
    if (f === "w") state.set(key, value);
    else if (f === "append") {
      state.set(key, [...(Array.isArray(old) ? old : []), value]);
    } else if (isOk && !isEqual(old, value)) return undefined;
  }
  return state;
}

/** Checks whether `a` must come before `b`. */
function precedes(a: Txn, b: Txn, order: Order): boolean {
  if (order === "any" || a.end >= b.begin) return false;
  if (order === "key-realtime") {
    return a.mops.some(([, key]) => b.mops.some(([, other]) => key === other));
  }
  return order === "realtime" || a.process === b.process;
}

/** Checks whether the transactions could have run one at a time. */
export function isSerializable(history: History, order: Order): boolean {
  const search = (left: readonly Txn[], state: State): boolean =>
    left.every(({ isOk }) => !isOk) ||
    left.some((txn) => {
      const others = left.filter((other) => other !== txn);
      if (others.some((other) => precedes(other, txn, order))) return false;
      const next = execute(txn, state);
      return next !== undefined && search(others, next);
    });
  return search(possibleTransactions(history), new Map());
}

/**
 * Checks whether each transaction could have read from a snapshot and then
 * committed, with no other commit to a key that it wrote in between.
 */
export function isSnapshotIsolated(history: History, order: Order): boolean {
  const writes = ({ mops }: Txn) =>
    new Set(mops.filter(([f]) => f !== "r").map(([, key]) => key));
  const search = (
    waiting: readonly Txn[],
    running: readonly { txn: Txn; conflicts: ReadonlySet<unknown> }[],
    state: State,
  ): boolean => {
    const unfinished = [...waiting, ...running.map(({ txn }) => txn)];
    if (unfinished.every(({ isOk }) => !isOk)) return true;
    const commit = running.some(({ txn, conflicts }, i) => {
      const writtenKeys = writes(txn);
      if (!writtenKeys.isDisjointFrom(conflicts)) return false;
      const next = execute({ ...txn, isOk: false }, state);
      const others = running.filter((_, j) => j !== i).map((other) => ({
        txn: other.txn,
        conflicts: other.conflicts.union(writtenKeys),
      }));
      return next !== undefined && search(waiting, others, next);
    });
    return commit || waiting.some((txn) => {
      if (unfinished.some((other) => precedes(other, txn, order))) return false;
      if (execute(txn, state) === undefined) return false;
      const others = waiting.filter((other) => other !== txn);
      return search(
        others,
        [...running, { txn, conflicts: new Set() }],
        state,
      );
    });
  };
  return search(possibleTransactions(history), [], new Map());
}
