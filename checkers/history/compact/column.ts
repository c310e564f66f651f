/**
 * A growing list of 32-bit integers.
 *
 * @module
 */

const INITIAL_CAPACITY = 1024;

/**
 * The factor by which a column grows. Pages that are never written use no
 * memory, so a large factor saves copying at little cost.
 */
const GROWTH = 8;

export class Column {
  #cells = new Int32Array(INITIAL_CAPACITY);

  /** Returns a cell that has been set. */
  get(position: number): number {
    return this.#cells[position];
  }

  set(position: number, value: number): void {
    if (position >= this.#cells.length) this.#grow(position);
    this.#cells[position] = value;
  }

  #grow(position: number): void {
    const larger = new Int32Array(GROWTH * position);
    larger.set(this.#cells);
    this.#cells = larger;
  }
}
