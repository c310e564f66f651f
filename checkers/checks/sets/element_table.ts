/**
 * A lookup table for the elements of a set.
 *
 * @module
 */
import { type ElementKey } from "./set_elements.ts";

/**
 * Maps elements to records, in order of first insertion.
 *
 * A checker looks up every element of every read, which amounts to millions of
 * lookups. Most workloads add the integers 0, 1, 2 and so on, so the table
 * finds an integer without hashing if that integer equals its position.
 */
export class ElementTable<T> {
  readonly #keys: ElementKey[] = [];
  readonly #values: T[] = [];
  readonly #positions = new Map<ElementKey, number>();

  /** The records, in the order in which their keys were first set. */
  get values(): readonly T[] {
    return this.#values;
  }

  get(key: ElementKey): T | undefined {
    if (typeof key === "number" && this.#keys[key] === key) {
      return this.#values[key];
    }
    const position = this.#positions.get(key);
    return position === undefined ? undefined : this.#values[position];
  }

  set(key: ElementKey, value: T): void {
    const position = this.#positions.getOrInsert(key, this.#keys.length);
    this.#keys[position] = key;
    this.#values[position] = value;
  }
}
