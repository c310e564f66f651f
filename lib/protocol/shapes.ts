/**
 * Shapes, which validate JSON values at run time and give them static types.
 *
 * @module
 */

/** A validator for JSON values of type `T`. */
export interface Shape<T> {
  /** A description of the valid values, for error messages. */
  readonly expected: string;
  /** Checks whether a value has this shape. */
  test(value: unknown): value is T;
  /** The names of an object's fields. */
  readonly fields?: readonly string[];
  /** The shape of each field, if this is the shape of an object. */
  readonly fieldShapes?: Fields;
}

/** The type that a shape describes. */
export type Of<S> = S extends Shape<infer T> ? T : never;

/**
 * The shape of any JSON value, including `null`, that survives serialization
 * and parsing unchanged. Its numbers must be finite, its strings must be valid
 * Unicode, and it may be nested at most 500 levels deep. A field with this
 * shape must be present. A received number that would have to be rounded is
 * parsed as `NaN`, so it does not have this shape.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { json } from "glomers";
 *
 * assert.ok(json.test({ a: [1, null, "x"] }));
 * assert.ok(!json.test(undefined) && !json.test(NaN));
 * ```
 */
export const json: Shape<unknown> = {
  expected: "any",
  test: (v): v is unknown => v !== undefined && isWritable(v, MAX_DEPTH),
};

const MAX_DEPTH = 500;

function isWritable(value: unknown, depth: number): boolean {
  if (typeof value === "string") return value.isWellFormed();
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  if (depth === 0) return false;
  if (Array.isArray(value)) return value.every((x) => isWritable(x, depth - 1));
  const fields = value as Record<string, unknown>;
  return Object.keys(fields).every((key) =>
    key.isWellFormed() && isWritable(fields[key], depth - 1)
  );
}

/**
 * The shape of a valid Unicode string, that is, a string without unpaired
 * surrogates.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { string } from "glomers";
 *
 * assert.ok(string.test("\u{1F422}") && !string.test("\uD83D"));
 * ```
 */
export const string: Shape<string> = {
  expected: "string",
  test: (v): v is string => typeof v === "string" && v.isWellFormed(),
};
/**
 * The shape of `true` and `false`.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { boolean } from "glomers";
 *
 * assert.ok(boolean.test(false) && !boolean.test(0));
 * ```
 */
export const boolean: Shape<boolean> = {
  expected: "boolean",
  test: (v) => typeof v === "boolean",
};
/**
 * The shape of a safe integer, whose absolute value is below 2^53.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer } from "glomers";
 *
 * assert.ok(integer.test(-1) && !integer.test(2 ** 53) && !integer.test(0.5));
 * ```
 */
export const integer: Shape<number> = {
  expected: "integer",
  test: (v): v is number => Number.isSafeInteger(v),
};
/**
 * The shape of an integer from 0 to 2^53 - 1, such as a count, an index or an
 * offset.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { natural } from "glomers";
 *
 * assert.ok(natural.test(0) && !natural.test(-1) && !natural.test(2 ** 53));
 * ```
 */
export const natural: Shape<number> = {
  expected: "integer from 0 to 2^53 - 1",
  test: (v): v is number => integer.test(v) && v >= 0,
};

/**
 * The shape of an integer of any size. An integer outside the safe range must
 * be a bigint.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { bigInteger } from "glomers";
 *
 * assert.ok(bigInteger.test(1) && bigInteger.test(2n ** 64n));
 * assert.ok(!bigInteger.test(2 ** 64)); // It may have been rounded.
 * ```
 */
export const bigInteger: Shape<number | bigint> = {
  expected: "integer",
  test: (v): v is number | bigint =>
    typeof v === "bigint" || Number.isSafeInteger(v),
};

/**
 * Returns a shape that matches only the given string or `null`.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { either, literal } from "glomers";
 *
 * const level = either(literal("low"), literal("high"));
 * assert.ok(level.test("low") && !level.test("medium"));
 * ```
 */
export function literal<const T extends string | null>(value: T): Shape<T> {
  return {
    expected: JSON.stringify(value),
    test: (v): v is T => v === value,
  };
}

/**
 * Returns the shape of an array whose items all have the given shape.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { array, integer } from "glomers";
 *
 * const integers = array(integer);
 * assert.ok(integers.test([1, 2]) && !integers.test([1, "2"]));
 * assert.equal(integers.expected, "[integer]");
 * ```
 */
export function array<T>(item: Shape<T>): Shape<T[]> {
  return {
    expected: `[${item.expected}]`,
    test: (v): v is T[] => Array.isArray(v) && v.every((x) => item.test(x)),
  };
}

/**
 * Returns a shape that matches an array or `null`. It accepts `null` because Go
 * encodes an empty (nil) slice as `null`.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, list } from "glomers";
 *
 * const integers = list(integer);
 * assert.ok(integers.test([1]) && integers.test([]) && integers.test(null));
 * ```
 */
export function list<T>(item: Shape<T>): Shape<T[] | null> {
  const items = array(item);
  return {
    expected: items.expected,
    test: (v): v is T[] | null => v === null || items.test(v),
  };
}

/**
 * Returns the shape of a fixed-length array with a shape for each item.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, string, tuple } from "glomers";
 *
 * const entry = tuple<[string, number]>(string, integer);
 * assert.ok(entry.test(["a", 1]) && !entry.test(["a"]));
 * ```
 */
export function tuple<T extends unknown[]>(
  ...items: { [I in keyof T]: Shape<T[I]> }
): Shape<T> {
  return {
    expected: `[${items.map((item) => item.expected).join(", ")}]`,
    test: (v): v is T =>
      Array.isArray(v) && v.length === items.length &&
      items.every((item, i) => item.test(v[i])),
  };
}

/**
 * Returns a shape that accepts any value that matches at least one of two
 * shapes.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { either, integer, string } from "glomers";
 *
 * const id = either(string, integer);
 * assert.ok(id.test("a") && id.test(1) && !id.test(null));
 * assert.equal(id.expected, "string or integer");
 * ```
 */
export function either<A, B>(a: Shape<A>, b: Shape<B>): Shape<A | B> {
  return {
    expected: `${a.expected} or ${b.expected}`,
    test: (v): v is A | B => a.test(v) || b.test(v),
  };
}

/**
 * Returns the shape of a field that may be absent.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, object, optional } from "glomers";
 *
 * const options = object({ limit: optional(integer) });
 * assert.ok(options.test({}) && options.test({ limit: 1 }));
 * assert.ok(!options.test({ limit: null }));
 * ```
 */
export function optional<T>(inner: Shape<T>): Shape<T | undefined> {
  return {
    expected: `${inner.expected}?`,
    test: (v): v is T | undefined => v === undefined || inner.test(v),
  };
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Returns the shape of an object that maps strings to values of one shape.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, record } from "glomers";
 *
 * const offsets = record(integer);
 * assert.ok(offsets.test({ a: 1, b: 2 }) && !offsets.test({ a: "1" }));
 * ```
 */
export function record<T>(value: Shape<T>): Shape<Record<string, T>> {
  return {
    expected: `{string: ${value.expected}}`,
    test: (v): v is Record<string, T> =>
      isObject(v) &&
      Object.keys(v).every((key) => key.isWellFormed() && value.test(v[key])),
  };
}

/** The shapes of an object's fields, by name. */
export type Fields = Record<string, Shape<unknown>>;
/**
 * An intersection of object types, flattened into one object type. `& unknown`
 * makes the compiler print the fields instead of this type's name.
 */
export type Flat<T> = { [K in keyof T]: T[K] } & unknown;
/**
 * Whether a field of type `T` may be absent. A field of type `unknown` is
 * required.
 */
export type IsOptional<T> = unknown extends T ? false
  : undefined extends T ? true
  : false;
/** The type of an object with these fields. */
export type ObjectOf<F extends Fields> = Flat<
  & {
    readonly [K in keyof F as IsOptional<Of<F[K]>> extends true ? never : K]:
      Of<F[K]>;
  }
  & {
    readonly [K in keyof F as IsOptional<Of<F[K]>> extends true ? K : never]?:
      Of<F[K]>;
  }
>;

/**
 * Returns the shape of an object that has the given fields and possibly others.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, object } from "glomers";
 *
 * const point = object({ x: integer, y: integer });
 * assert.ok(point.test({ x: 1, y: 2, color: "red" }) && !point.test({ x: 1 }));
 * assert.equal(point.expected, "{x: integer, y: integer}");
 * ```
 */
export function object<F extends Fields>(fields: F): Shape<ObjectOf<F>> {
  const keys = Object.keys(fields);
  const shapes = Object.values(fields);
  const invalid = keys.find((key) => typeof fields[key]?.test !== "function");
  if (invalid !== undefined) {
    throw new TypeError(
      `the field ${invalid} needs a shape, such as json, integer or array(string)`,
    );
  }
  return {
    expected: `{${keys.map((k) => `${k}: ${fields[k].expected}`).join(", ")}}`,
    fields: keys,
    fieldShapes: fields,
    test: (v): v is ObjectOf<F> => {
      if (!isObject(v)) return false;
      for (let i = 0; i < keys.length; i++) {
        if (!shapes[i].test(v[keys[i]])) return false;
      }
      return true;
    },
  };
}
