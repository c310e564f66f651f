/**
 * Represents JSON values as 32-bit codes, so that they fit in typed arrays.
 *
 * @module
 */

/**
 * A nonnegative code is the integer itself. A negative code refers to a value
 * in the pool.
 */
export type Code = number;

/** The code of a missing value. */
export const MISSING: Code = ~0;
/** The code of `null`. */
export const NULL: Code = ~1;

export class ValuePool {
  readonly #values: unknown[] = [undefined, null];
  readonly #codes = new Map<unknown, Code>([[undefined, MISSING], [
    null,
    NULL,
  ]]);

  /**
   * Returns the code of a value. Equal numbers and equal strings have the same
   * code, but each array or object gets a code of its own.
   */
  codeOf(value: unknown): Code {
    if (typeof value === "number" && value >= 0 && (value | 0) === value) {
      return value;
    }
    if (value === null) return NULL;
    if (typeof value === "object") return ~(this.#values.push(value) - 1);
    let code = this.#codes.get(value);
    if (code === undefined) {
      code = ~(this.#values.push(value) - 1);
      this.#codes.set(value, code);
    }
    return code;
  }

  valueAt(code: Code): unknown {
    return code >= 0 ? code : this.#values[~code];
  }

  /** The values with negative codes. The code of position `i` is `~i`. */
  get values(): readonly unknown[] {
    return this.#values;
  }
}
