/**
 * The compact form of a transactional history. Keys and values are small
 * integers, and micro-operations are stored in typed arrays.
 *
 * @module
 */

import { type History, NEMESIS, type Op } from "../../history/history.ts";
import { canonicalJson, countLeading, stringifyJson } from "@glomers/common";
import { Status, UncheckableError } from "../../findings/anomalies.ts";
import { IntList } from "../dependencies/graph.ts";
import { shorten } from "../../findings/words.ts";
import { Numbering } from "./numbering.ts";

/** The placeholder for the initial state, or for an unknown version. */
export const NIL = -1;

/**
 * The transactions of a history, numbered in the order of their invocation.
 * A *version* is a value (or list element) of one key; versions of all keys
 * are numbered together.
 */
export interface Transactions {
  readonly history: History;
  readonly count: number;
  /**
   * The completion of each transaction, or its invocation if it never
   * completed.
   */
  readonly ops: readonly Op[];
  readonly invocations: readonly Op[];
  /** The {@linkcode Status} of each transaction. */
  readonly status: Uint8Array;
  /**
   * The client events in order: `txn` for an invocation and `~txn` for a
   * completion.
   */
  readonly events: Int32Array;
  /**
   * The index of each transaction's first micro-operation. The micro-operations
   * of `t` run from `start[t]` up to, but not including, `start[t + 1]`.
   */
  readonly start: Int32Array;
  /**
   * A flag per micro-operation, which is 1 for a write and 0 for a read. The
   * result of a read is known only if its transaction committed.
   */
  readonly isWrite: Uint8Array;
  readonly key: Int32Array;
  /**
   * The version that each micro-operation wrote or read. For a read of a list,
   * this is the version of the list's last element.
   */
  readonly version: Int32Array;
  /**
   * The offsets into `elements`. If micro-operation `m` reads a list, its
   * result is stored at indices `list[m]` to `list[m + 1] - 1`.
   */
  readonly list: Int32Array;
  readonly elements: Int32Array;
  readonly keys: readonly unknown[];
  /** The key and the value of each version. */
  readonly keyOf: Int32Array;
  readonly values: readonly unknown[];
}

/**
 * Returns the transaction to which an item, such as a read or a write, belongs.
 * `starts` holds the index of each transaction's first item.
 */
export function transactionOf(starts: Int32Array, item: number): number {
  return countLeading(starts.length - 1, (t) => starts[t + 1] <= item);
}

/**
 * Converts a history to the compact form. The micro-operations must be reads,
 * named `r`, or writes, whose name is given by `write`.
 *
 * @throws {UncheckableError} if an operation's value is not a list of such
 * micro-operations
 */
export function transactions(
  history: History,
  write: "w" | "append",
): Transactions {
  const { ops, invocations, events } = pairEvents(history);
  const count = ops.length;
  const status = new Uint8Array(count).fill(Status.info);
  const start = new Int32Array(count + 1);
  for (let t = 0; t < count; t++) {
    const { type } = ops[t];
    if (type === "ok") status[t] = Status.ok;
    if (type === "fail") status[t] = Status.fail;
    const { value } = type === "ok" ? ops[t] : invocations[t];
    start[t + 1] = start[t] + (Array.isArray(value) ? value.length : 0);
  }
  const columns = new Columns(start[count], write);
  for (let t = 0; t < count; t++) {
    const isOk = status[t] === Status.ok;
    if (isOk) checkKeyTypes(invocations[t], ops[t]);
    columns.add(isOk ? ops[t] : invocations[t], start[t], isOk);
  }
  const { isWrite, key, version, list, elements, numbering } = columns;
  return {
    history,
    count,
    ops,
    invocations,
    status,
    events,
    start,
    isWrite,
    key,
    version,
    list,
    elements: elements.view(),
    keys: numbering.keys,
    keyOf: numbering.keyOf.view(),
    values: numbering.values,
  };
}

/** Numbers the transactions, and finds the events of each one. */
function pairEvents(
  history: History,
): Pick<Transactions, "ops" | "invocations" | "events"> {
  const ops: Op[] = [];
  const invocations: Op[] = [];
  const events = new IntList(history.length);
  // Entries are overwritten instead of deleted, because a map that keeps
  // growing and shrinking reallocates its table.
  const open = new Map<Op["process"], number | undefined>();
  for (let i = 0; i < history.length; i++) {
    const op = history[i];
    if (op.process === NEMESIS) continue;
    const isInvocation = op.type === "invoke";
    let txn = isInvocation ? undefined : open.get(op.process);
    if (txn === undefined) {
      txn = ops.length;
      ops.push(op);
      invocations.push(op);
      events.push(txn);
    }
    open.set(op.process, isInvocation ? txn : undefined);
    if (!isInvocation) {
      ops[txn] = op;
      events.push(~txn);
    }
  }
  return { ops, invocations, events: events.view() };
}

/** The arrays of {@linkcode Transactions} that describe micro-operations. */
class Columns {
  readonly isWrite: Uint8Array;
  readonly key: Int32Array;
  readonly version: Int32Array;
  readonly list: Int32Array;
  readonly elements: IntList;
  readonly numbering = new Numbering();

  constructor(size: number, private readonly write: "w" | "append") {
    this.isWrite = new Uint8Array(size);
    this.key = new Int32Array(size);
    this.version = new Int32Array(size);
    this.list = new Int32Array(size + 1);
    this.elements = new IntList(write === "append" ? size : 0);
  }

  /**
   * Stores the micro-operations of an event, starting at the index `first`.
   *
   * @param hasResults whether the event contains the results of its reads
   */
  add(op: Op, first: number, hasResults: boolean): void {
    const { write, numbering } = this;
    const mops: unknown = op.value;
    if (!Array.isArray(mops)) throw malformed(op, write);
    for (let i = 0; i < mops.length; i++) {
      const mop: unknown = mops[i];
      if (!Array.isArray(mop)) throw malformed(op, write);
      const isRead = mop[0] === "r";
      if (!isRead && mop[0] !== write) throw malformed(op, write);
      const k = numbering.keyNumber(mop[1]);
      const value: unknown = mop[2];
      const m = first + i;
      this.isWrite[m] = isRead ? 0 : 1;
      this.key[m] = k;
      if (isRead && (!hasResults || value === null || value === undefined)) {
        this.version[m] = NIL;
      } else if (isRead && write === "append") {
        if (!Array.isArray(value)) throw malformed(op, write);
        this.version[m] = this.#addList(k, value);
      } else {
        // In a register, null is indistinguishable from the initial state. In a
        // list, it is an ordinary element.
        const isInitial = write === "w" && value === null;
        this.version[m] = isInitial ? NIL : numbering.versionNumber(k, value);
      }
      this.list[m + 1] = this.elements.length;
    }
  }

  /** Stores the elements of a read, and returns the last one or `NIL`. */
  #addList(k: number, list: readonly unknown[]): number {
    let version = NIL;
    for (let i = 0; i < list.length; i++) {
      version = this.numbering.elementNumber(k, version, list[i]);
      this.elements.push(version);
    }
    return version;
  }
}

function malformed(op: Op, write: string): UncheckableError {
  const value = write === "w" ? "value" : "[element, ...]";
  return new UncheckableError(
    `op ${op.index} is not a transaction of reads ["r", key, ${value}] and ` +
      `writes ["${write}", key, ${write === "w" ? "value" : "element"}]: ` +
      shorten(stringifyJson(op.value)),
  );
}

const keyIn = (mop: unknown): unknown =>
  Array.isArray(mop) ? mop[1] : undefined;

const asText = (key: unknown): string =>
  typeof key === "string" ? key : stringifyJson(key ?? null);

/**
 * Rejects a reply in which a key has a different type than in the request. The
 * keys 1 and "1" are distinct, so it would be unclear which of them the node
 * accessed.
 */
function checkKeyTypes(request: Op, reply: Op): void {
  if (!Array.isArray(request.value) || !Array.isArray(reply.value)) return;
  for (let i = 0; i < reply.value.length; i++) {
    const key = keyIn(request.value[i]);
    const other = keyIn(reply.value[i]);
    if (key === other || key === undefined) continue;
    const isSame = asText(key) === asText(other) ||
      (asText(key) !== "" && Number(asText(key)) === Number(asText(other)));
    if (!isSame || canonicalJson(key) === canonicalJson(other)) continue;
    throw new UncheckableError(
      `op ${request.index} requests key ${
        stringifyJson(key)
      }, but its reply, op ` +
        `${reply.index}, has key ${stringifyJson(other)}, which has ` +
        `a different type`,
    );
  }
}
