/**
 * The compact form of a transactional history. Keys and values are small
 * integers, and micro-operations are stored in typed arrays.
 *
 * @module
 */

import { type History, NEMESIS, type Op } from "../history.ts";
import { canonicalJson, stringifyJson } from "../util/json.ts";
import { Status, UncheckableError } from "../findings/anomalies.ts";
import { countLeading } from "../util/count_leading.ts";
import { IntList } from "../dependencies/graph.ts";
import { shorten } from "../findings/words.ts";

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

/** Assigns the same number to equal JSON values. */
class Interner {
  readonly #numbers = new Map<unknown, number>();
  constructor(private readonly add: (value: unknown) => number) {}

  get(value: unknown): number {
    const name = typeof value === "object" && value !== null
      ? `\u0000${canonicalJson(value)}`
      : value;
    let number = this.#numbers.get(name);
    if (number === undefined) {
      number = this.add(value);
      this.#numbers.set(name, number);
    }
    return number;
  }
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
  const ops: Op[] = [];
  const invocations: Op[] = [];
  const events = new IntList();
  const open = new Map<Op["process"], number>();
  for (const op of history) {
    if (op.process === NEMESIS) continue;
    let txn = open.get(op.process);
    if (op.type === "invoke" || txn === undefined) {
      txn = ops.length;
      ops.push(op);
      invocations.push(op);
      open.set(op.process, txn);
      events.push(txn);
    }
    if (op.type !== "invoke") {
      ops[txn] = op;
      open.delete(op.process);
      events.push(~txn);
    }
  }

  const count = ops.length;
  const status = new Uint8Array(count).fill(Status.info);
  const start = new Int32Array(count + 1);
  const isWrite = new IntList();
  const key = new IntList();
  const version = new IntList();
  const list = new IntList();
  const elements = new IntList();
  const keys: unknown[] = [];
  const versions: Interner[] = [];
  const keyOf = new IntList();
  const values: unknown[] = [];
  const keyNumbers = new Interner((value) => {
    const k = keys.push(value) - 1;
    versions.push(
      new Interner((value) => {
        keyOf.push(k);
        return values.push(value) - 1;
      }),
    );
    return k;
  });
  for (let t = 0; t < count; t++) {
    const op = ops[t];
    if (op.type === "ok") status[t] = Status.ok;
    if (op.type === "fail") status[t] = Status.fail;
    const isOk = op.type === "ok";
    const shown = isOk ? op : invocations[t];
    if (!Array.isArray(shown.value)) throw malformed(shown, write);
    if (isOk) checkKeyTypes(invocations[t], op);
    for (const mop of shown.value) {
      if (!Array.isArray(mop)) throw malformed(shown, write);
      const f: unknown = mop[0];
      if (f !== "r" && f !== write) throw malformed(shown, write);
      const k = keyNumbers.get(mop[1]);
      list.push(elements.length);
      isWrite.push(f === "r" ? 0 : 1);
      key.push(k);
      const value: unknown = mop[2];
      if (f === "r" && (!isOk || value === null || value === undefined)) {
        version.push(NIL);
      } else if (f === "r" && write === "append") {
        if (!Array.isArray(value)) throw malformed(shown, write);
        for (const element of value) {
          elements.push(versions[k].get(element));
        }
        version.push(value.length > 0 ? elements.at(elements.length - 1) : NIL);
      } else {
        // In a register, null is indistinguishable from the initial state. In a
        // list, it is an ordinary element.
        const isInitial = write === "w" && value === null;
        version.push(isInitial ? NIL : versions[k].get(value));
      }
    }
    start[t + 1] = key.length;
  }
  list.push(elements.length);
  return {
    history,
    count,
    ops,
    invocations,
    status,
    events: events.view(),
    start,
    isWrite: Uint8Array.from(isWrite.view()),
    key: key.view(),
    version: version.view(),
    list: list.view(),
    elements: elements.view(),
    keys,
    keyOf: keyOf.view(),
    values,
  };
}

function malformed(op: Op, write: string): UncheckableError {
  const value = write === "w" ? "value" : "[element, ...]";
  return new UncheckableError(
    `op ${op.index} is not a transaction of reads ["r", key, ${value}] and ` +
      `writes ["${write}", key, ${write === "w" ? "value" : "element"}]: ` +
      shorten(stringifyJson(op.value)),
  );
}

/**
 * Rejects a reply in which a key has a different type than in the request. The
 * keys 1 and "1" are distinct, so it would be unclear which of them the node
 * accessed.
 */
function checkKeyTypes(request: Op, reply: Op): void {
  if (!Array.isArray(request.value) || !Array.isArray(reply.value)) return;
  const keyIn = (value: unknown): unknown =>
    Array.isArray(value) ? value[1] : undefined;
  const asText = (key: unknown) =>
    typeof key === "string" ? key : stringifyJson(key ?? null);
  for (let i = 0; i < reply.value.length; i++) {
    const [key, other] = [keyIn(request.value[i]), keyIn(reply.value[i])];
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
