/**
 * Recognizes the values of register operations that are in the standard form.
 * None of the rules in `rules/` changes or rejects such values.
 *
 * @module
 */
import {
  type RecordColumns,
  Shape,
} from "../../../history/compact/record_columns.ts";
import {
  type Code,
  MISSING,
  NULL,
} from "../../../history/compact/value_pool.ts";

/** A function of a register. */
export type RegisterFunction = "read" | "write" | "cas";

export function isRegisterFunction(f: unknown): f is RegisterFunction {
  return f === "read" || f === "write" || f === "cas";
}

export class RegisterValues {
  /** Whether values have keys. The first invocation decides this. */
  isKeyed: boolean | undefined;
  /** Whether any read returned a value. */
  hasResults = false;
  /**
   * The type of the registers' contents. A mix of numbers and strings is left
   * to the general rules, which examine whether a client converted values.
   */
  #dataType: "number" | "string" | undefined;

  constructor(private readonly records: RecordColumns) {}

  /**
   * Checks for a read without an argument, a write of a value, or a
   * compare-and-set of `[from, to]`, either all with a key or all without one.
   */
  isInvocation(position: number, f: RegisterFunction): boolean {
    const { shapes, firsts, seconds, thirds } = this.records;
    const shape: Shape = shapes.get(position);
    const keyedShape = f === "cas" ? Shape.NestedPair : Shape.Pair;
    const plainShape = f === "cas" ? Shape.Pair : Shape.Single;
    const isKeyed = this.isKeyed ??= shape === keyedShape;
    if (shape !== (isKeyed ? keyedShape : plainShape)) return false;
    if (isKeyed && !this.#isKey(firsts.get(position))) return false;
    const argument = (isKeyed ? seconds : firsts).get(position);
    if (f === "read") return isKeyed ? argument === NULL : isNothing(argument);
    if (f === "write") return this.#isData(argument);
    const to = (isKeyed ? thirds : seconds).get(position);
    return (argument === NULL || this.#isData(argument)) && this.#isData(to);
  }

  /** Checks for the result of a successful read on the invocation's key. */
  isResult(position: number, invocation: number): boolean {
    const { shapes, firsts, seconds } = this.records;
    const { isKeyed } = this;
    if (shapes.get(position) !== shapes.get(invocation)) return false;
    if (isKeyed && firsts.get(position) !== firsts.get(invocation)) {
      return false;
    }
    const result = (isKeyed ? seconds : firsts).get(position);
    this.hasResults ||= result !== NULL;
    return result === NULL || this.#isData(result);
  }

  /** Checks whether a completion repeats its invocation's value or has none. */
  isEcho(position: number, invocation: number): boolean {
    const { shapes, firsts, seconds, thirds } = this.records;
    const shape: Shape = shapes.get(position);
    const first = firsts.get(position);
    if (shape === Shape.Single && isNothing(first)) return true;
    return shape === shapes.get(invocation) &&
      first === firsts.get(invocation) &&
      seconds.get(position) === seconds.get(invocation) &&
      thirds.get(position) === thirds.get(invocation);
  }

  #isKey(code: Code): boolean {
    return this.#typeOf(code) !== undefined;
  }

  #isData(code: Code): boolean {
    const type = this.#typeOf(code);
    this.#dataType ??= type;
    return type !== undefined && type === this.#dataType;
  }

  #typeOf(code: Code): "number" | "string" | undefined {
    if (code >= 0) return "number";
    const value = this.records.pool.valueAt(code);
    if (typeof value === "string") return "string";
    return Number.isSafeInteger(value) || typeof value === "bigint"
      ? "number"
      : undefined;
  }
}

function isNothing(code: Code): boolean {
  return code === NULL || code === MISSING;
}
