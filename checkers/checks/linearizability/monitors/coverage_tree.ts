/**
 * Counts how many ranges cover each position, in a segment tree.
 *
 * @module
 */

const ROOT = 1;

/** Counters for the positions below `size`. Each method takes O(log n) time. */
export class CoverageTree {
  readonly #size: number;
  /**
   * For each node, the amount that was added to all of its positions at once.
   */
  readonly #added: Int32Array;
  /**
   * For each node, its smallest counter, without the amounts of its ancestors.
   */
  readonly #minimum: Int32Array;

  constructor(size: number) {
    this.#size = size;
    this.#added = new Int32Array(4 * size);
    this.#minimum = new Int32Array(4 * size);
  }

  /**
   * Adds `amount` to the positions from `from` up to but excluding `to`. A
   * negative amount must undo an earlier call with the same range.
   */
  add(from: number, to: number, amount: number): void {
    if (from < to) this.#add(ROOT, 0, this.#size, from, to, amount);
  }

  /** Returns the first uncovered position at or after `from`, or the size. */
  firstUncovered(from: number): number {
    return this.#firstUncovered(ROOT, 0, this.#size, from);
  }

  #add(
    node: number,
    low: number,
    high: number,
    from: number,
    to: number,
    amount: number,
  ): void {
    if (from <= low && high <= to) {
      this.#added[node] += amount;
      this.#minimum[node] += amount;
      return;
    }
    const middle = (low + high) >> 1;
    if (from < middle) this.#add(2 * node, low, middle, from, to, amount);
    if (to > middle) this.#add(2 * node + 1, middle, high, from, to, amount);
    this.#minimum[node] = this.#added[node] +
      Math.min(this.#minimum[2 * node], this.#minimum[2 * node + 1]);
  }

  #firstUncovered(
    node: number,
    low: number,
    high: number,
    from: number,
  ): number {
    if (high <= from || this.#minimum[node] > 0) return this.#size;
    if (high - low === 1) return low;
    const middle = (low + high) >> 1;
    const left = this.#firstUncovered(2 * node, low, middle, from);
    return left < this.#size
      ? left
      : this.#firstUncovered(2 * node + 1, middle, high, from);
  }
}
