/**
 * Numbers the keys and versions of a transactional history.
 *
 * @module
 */
import { IntList } from "../dependencies/graph.ts";
import { canonicalJson } from "@glomers/common";

const UNKNOWN = -1;

/** Returns a map key that is the same for equal JSON values. */
function identityOf(value: unknown): unknown {
  return typeof value === "object" && value !== null
    ? `\u0000${canonicalJson(value)}`
    : value;
}

/** Assigns numbers in order of first appearance, and equal values share one. */
export class Numbering {
  readonly keys: unknown[] = [];
  /** The key and the value of each version. */
  readonly keyOf = new IntList();
  readonly values: unknown[] = [];
  readonly #keyNumbers = new Map<unknown, number>();
  /** The version numbers of each key. */
  readonly #versionNumbers: Map<unknown, number>[] = [];
  /** For each key, the first element of its most recently read list. */
  readonly #firstElement: number[] = [];
  /** For each version, the element that most recently followed it in a list. */
  readonly #nextElement: number[] = [];

  keyNumber(key: unknown): number {
    const identity = identityOf(key);
    const known = this.#keyNumbers.get(identity);
    if (known !== undefined) return known;
    this.#keyNumbers.set(identity, this.keys.length);
    this.#versionNumbers.push(new Map());
    this.#firstElement.push(UNKNOWN);
    return this.keys.push(key) - 1;
  }

  versionNumber(k: number, value: unknown): number {
    const identity = identityOf(value);
    const known = this.#versionNumbers[k].get(identity);
    if (known !== undefined) return known;
    this.#versionNumbers[k].set(identity, this.values.length);
    this.keyOf.push(k);
    this.#nextElement.push(UNKNOWN);
    return this.values.push(value) - 1;
  }

  /**
   * Returns the version number of a list element. Reads of a list mostly repeat
   * earlier reads, so the previous element predicts it without a hash lookup.
   *
   * @param previous the version of the previous element, or a negative number
   * at the start of the list
   */
  elementNumber(k: number, previous: number, value: unknown): number {
    const predictions = previous < 0 ? this.#firstElement : this.#nextElement;
    const slot = previous < 0 ? k : previous;
    const predicted = predictions[slot];
    if (predicted !== UNKNOWN && this.values[predicted] === value) {
      return predicted;
    }
    const version = this.versionNumber(k, value);
    predictions[slot] = version;
    return version;
  }
}
