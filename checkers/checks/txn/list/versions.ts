/**
 * Infers the version order of each list.
 *
 * A list records the order of its appends, so the longest read of a key gives
 * the order of its versions. Appends that are missing from the longest read are
 * ordered after all the elements that it contains.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { Status, UncheckableError } from "../../../findings/anomalies.ts";
import { NIL, type Transactions } from "../transactions.ts";
import { type Versions } from "../visibility.ts";

export const NOBODY = -1;
/** The position of an element that the longest read lacks. */
export const UNSEEN = -1;

export class ListVersions implements Versions {
  readonly isCumulative = true;
  /**
   * The transaction that appended each element, whether or not that transaction
   * committed.
   */
  readonly writer: Int32Array;
  /**
   * For each element, the element that the same transaction previously appended
   * to the same key, or NIL if there is none.
   */
  readonly previousOwnAppend: Int32Array;
  /**
   * A flag for each element, set to 1 if its transaction later appended another
   * element to the same key.
   */
  readonly isIntermediate: Uint8Array;
  /** The longest read of each key, or NIL. */
  readonly longest: Int32Array;
  /** Each element's position in the longest read of its key. */
  readonly place: Int32Array;
  /** Each key's elements in order, without repetitions. */
  readonly orders: readonly number[][];
  /**
   * A flag for each transaction, set to 1 if it committed or may have
   * committed.
   */
  readonly isPossible: Uint8Array;

  /** @throws {UncheckableError} if an element is appended twice */
  constructor(readonly txns: Transactions) {
    const { keys, values, status } = txns;
    this.writer = new Int32Array(values.length).fill(NOBODY);
    this.previousOwnAppend = new Int32Array(values.length).fill(NIL);
    this.isIntermediate = new Uint8Array(values.length);
    this.longest = new Int32Array(keys.length).fill(NIL);
    this.place = new Int32Array(values.length).fill(UNSEEN);
    this.orders = keys.map(() => []);
    this.isPossible = status.map((s) => s === Status.fail ? 0 : 1);
    this.#indexAppends();
    this.#orderVersions();
  }

  #indexAppends(): void {
    const { count, start, isWrite, key, version, keys } = this.txns;
    const last = new Int32Array(keys.length);
    const lastBy = new Int32Array(keys.length).fill(NOBODY);
    for (let t = 0; t < count; t++) {
      for (let m = start[t]; m < start[t + 1]; m++) {
        if (isWrite[m] === 0) continue;
        const k = key[m];
        const v = version[m];
        if (this.writer[v] !== NOBODY) throw this.#appendedTwice(v, t);
        this.writer[v] = t;
        if (lastBy[k] === t) {
          this.isIntermediate[last[k]] = 1;
          this.previousOwnAppend[v] = last[k];
        }
        lastBy[k] = t;
        last[k] = v;
      }
    }
  }

  #appendedTwice(v: number, t: number): UncheckableError {
    const { keys, keyOf, ops, values } = this.txns;
    return new UncheckableError(
      `ops ${ops[this.writer[v]].index} and ${ops[t].index} both append ` +
        `${stringifyJson(values[v])} to key ${stringifyJson(keys[keyOf[v]])}` +
        `; appends to a key must be unique`,
    );
  }

  #orderVersions(): void {
    const { count, start, isWrite, key, version, list, keys, status } =
      this.txns;
    const length = (m: number) => m === NIL ? 0 : list[m + 1] - list[m];
    /** The only append to each key, or NIL if there are none or several. */
    const only = new Int32Array(keys.length).fill(NIL);
    const appends = new Int32Array(keys.length);
    for (let t = 0; t < count; t++) {
      for (let m = start[t]; m < start[t + 1]; m++) {
        const k = key[m];
        if (isWrite[m] === 1 && status[t] !== Status.fail) {
          only[k] = appends[k]++ === 0 ? version[m] : NIL;
        } else if (
          isWrite[m] === 0 && length(m) > length(this.longest[k])
        ) this.longest[k] = m;
      }
    }
    for (let k = 0; k < keys.length; k++) {
      const order = this.orders[k];
      const m = this.longest[k];
      // If a key has only one append, that append is first even if it was never
      // read.
      const shown = m === NIL
        ? (only[k] === NIL ? [] : [only[k]])
        : this.read(m);
      for (const v of shown) {
        if (this.place[v] !== UNSEEN) continue;
        this.place[v] = order.push(v) - 1;
      }
    }
  }

  /** Returns the elements of a read. */
  read(m: number): Int32Array {
    const { list, elements } = this.txns;
    return elements.subarray(list[m], list[m + 1]);
  }

  writerOf(version: number): number {
    return this.writer[version];
  }

  shownBy(read: number): Int32Array {
    return this.read(read);
  }

  misses(read: number, version: number): boolean {
    const { list } = this.txns;
    const place = this.place[version];
    // Assume that each read is a prefix of the longest read. A read that
    // violates this assumption is reported as a separate anomaly.
    return place === UNSEEN || place >= list[read + 1] - list[read];
  }

  /**
   * Returns the transaction that appended an element, unless it was aborted.
   */
  possibleWriter(v: number): number {
    const writer = this.writer[v];
    return writer !== NOBODY && this.isPossible[writer] === 1 ? writer : NOBODY;
  }

  /**
   * Treats all indeterminate transactions as aborted.
   *
   * @returns whether the history has any indeterminate transactions
   */
  abortIndeterminate(): boolean {
    const { status } = this.txns;
    status.forEach((s, t) => this.isPossible[t] = s === Status.ok ? 1 : 0);
    return status.includes(Status.info);
  }

  /** Replaces the assumed order of a key's elements. */
  reorder(k: number, order: readonly number[]): void {
    for (const v of this.orders[k]) this.place[v] = UNSEEN;
    this.orders[k].splice(0, Infinity, ...order);
    order.forEach((v, i) => this.place[v] = i);
  }

  /**
   * Returns the element that precedes `v` in its list, or NIL if `v` was
   * appended to an empty list.
   */
  previous(v: number): number {
    const order = this.orders[this.txns.keyOf[v]];
    const place = this.place[v];
    if (place === 0 || order.length === 0) return NIL;
    return order[place === UNSEEN ? order.length - 1 : place - 1];
  }

  /** Returns the closest earlier append that was not aborted, or NIL. */
  previousPossible(v: number): number {
    let before = this.previous(v);
    while (before !== NIL && this.possibleWriter(before) === NOBODY) {
      before = this.previous(before);
    }
    return before;
  }
}

/**
 * Checks whether the two ranges of `length` elements that start at indices `a`
 * and `b` are equal.
 */
export function startsWith(
  elements: Int32Array,
  a: number,
  b: number,
  length: number,
): boolean {
  for (let i = 0; i < length; i++) {
    if (elements[a + i] !== elements[b + i]) return false;
  }
  return true;
}
