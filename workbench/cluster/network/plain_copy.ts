/**
 * Copies plain data without serializing it. The simulator passes most messages
 * between nodes in this way, because a direct copy is several times faster than
 * writing and parsing JSON.
 *
 * @module
 */
import { MAX_NAME_LENGTH } from "./unreadable_bodies.ts";

/**
 * The nesting depth at which the copy is abandoned. The limit also ends the
 * traversal of a cyclic value.
 */
const MAX_DEPTH = 64;

/**
 * Returns the value that would result from writing `value` as JSON and parsing
 * that text. The copy shares no object with the original.
 *
 * @returns undefined if the value is not plain data, in which case the caller
 * must serialize it. Plain data consists of object literals, arrays, strings,
 * booleans, `null`, safe integers and finite fractions. As in JSON, a field
 * whose value is `undefined` is omitted. Very long strings and names are
 * excluded, because Maelstrom's limits are checked in the JSON text.
 */
export function plainCopy<T>(value: T): T | undefined;
export function plainCopy(value: unknown): unknown {
  return copyValue(value, MAX_DEPTH);
}

function copyValue(value: unknown, depth: number): unknown {
  if (isPlainScalar(value)) return value;
  if (typeof value !== "object" || value === null || depth === 0) {
    return undefined;
  }
  if ((value as { toJSON?: unknown }).toJSON !== undefined) return undefined;
  return Array.isArray(value)
    ? copyArray(value, depth - 1)
    : copyObject(value as Record<string, unknown>, depth - 1);
}

/**
 * Checks for a scalar that JSON preserves. JSON turns -0 into 0 and `NaN` into
 * `null`, and a number outside the safe range may be parsed as a bigint.
 */
function isPlainScalar(value: unknown): boolean {
  if (typeof value === "number") {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  }
  if (typeof value === "string") return value.length <= MAX_NAME_LENGTH;
  return typeof value === "boolean" || value === null;
}

function copyArray(array: unknown[], depth: number): unknown[] | undefined {
  if (array.constructor !== Array) return undefined;
  const copy = array.slice();
  for (let i = 0; i < copy.length; i++) {
    if (isPlainScalar(copy[i])) continue;
    const item = copyValue(copy[i], depth);
    if (item === undefined) return undefined;
    copy[i] = item;
  }
  return copy;
}

function copyObject(
  object: Record<string, unknown>,
  depth: number,
): Record<string, unknown> | undefined {
  if (Object.getPrototypeOf(object) !== Object.prototype) return undefined;
  const keys = Object.keys(object);
  const copy = hasHighIndex(keys) ? sparseObject() : {};
  for (const key of keys) {
    const field = object[key];
    if (field === undefined) continue;
    if (key.length > MAX_NAME_LENGTH) return undefined;
    const item = copyValue(field, depth);
    // An assignment to `__proto__` would set the prototype of the copy.
    if (item === undefined || key === "__proto__") return undefined;
    copy[key] = item;
  }
  return copy;
}

/** The lowest integer key for which a copy uses {@linkcode sparseObject}. */
const HIGH_INDEX = 64;
const NINE = "9".charCodeAt(0);

/**
 * Checks for a high integer key. An object lists its integer keys first, so the
 * first character of the first key rules out most objects.
 */
function hasHighIndex(keys: readonly string[]): boolean {
  return keys.length > 0 && keys[0].charCodeAt(0) <= NINE &&
    keys.some((key) => Number(key) >= HIGH_INDEX);
}

/** An integer key that is too high for V8 to store in an array. */
const SPARSE_INDEX = 2 ** 30 - 1;

/**
 * Returns an empty object that V8 stores as a hash table. By default, V8 stores
 * integer keys in an array, so an object such as `{"900": 1}` would take 10 kB
 * and every iteration over its keys would scan that array.
 */
function sparseObject(): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  object[SPARSE_INDEX] = null;
  delete object[SPARSE_INDEX];
  return object;
}
