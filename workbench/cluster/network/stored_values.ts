/**
 * The storage of the `lin-kv` service.
 *
 * @module
 */
import { packJson } from "@glomers/checkers/util";

/** The number of keys whose values are kept as objects, which is faster. */
const UNPACKED_KEYS = 20_000;

/**
 * A map from keys to JSON values. A program that keeps a log in the service
 * creates a key for every entry, so the values of late keys are stored as text
 * to save memory.
 */
export class StoredValues {
  readonly #objects = new Map<string, unknown>();
  /** The JSON text of each value whose key is not in `#objects`. */
  readonly #texts = new Map<string, string>();

  constructor(private readonly unpackedKeys: number = UNPACKED_KEYS) {}

  /** Returns a key's value, or undefined if the key does not exist. */
  get(key: string): unknown {
    const value = this.#objects.get(key);
    if (value !== undefined) return value;
    const text = this.#texts.get(key);
    return text === undefined ? undefined : JSON.parse(text);
  }

  set(key: string, value: unknown): void {
    const isLate = this.#objects.size >= this.unpackedKeys &&
      !this.#objects.has(key);
    const text = isLate ? packJson(value) : undefined;
    if (text !== undefined) {
      this.#texts.set(key, text);
      return;
    }
    this.#objects.set(key, value);
    this.#texts.delete(key);
  }
}
