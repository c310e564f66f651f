/**
 * Parses and serializes JSON. Integers of any size are preserved exactly, and
 * `parseExact` detects any other number that would lose precision as a double.
 *
 * @module
 */

/**
 * Parses JSON. Integers outside the safe range become bigints, and all other
 * numbers are rounded to the nearest double.
 */
export function parse(text: string): unknown {
  if (!hasLongNumber(text)) return JSON.parse(text);
  return parseWith(text, (rounded) => rounded);
}

/**
 * Parses JSON like {@linkcode parse}, but never rounds. A number becomes `NaN`
 * if converting it to a double and back would change its decimal value, and it
 * becomes an infinity if it is too large for a double. The validators in
 * `shapes.ts` reject both results.
 */
export function parseExact(text: string): unknown {
  if (!mayBeInexact(text)) return JSON.parse(text);
  return parseWith(text, (rounded, source) => {
    if (!Number.isFinite(rounded)) return rounded;
    return isSameMagnitude(`${rounded}`, source) ? rounded : NaN;
  });
}

/**
 * Checks whether `JSON.parse` might round a number in the text. A result of
 * false means that it certainly does not. A double preserves 15 significant
 * digits down to about 1e-308, so only long numbers and those with a large
 * negative exponent are at risk.
 */
export function mayBeInexact(text: string): boolean {
  return hasLongNumber(text) || hasTinyNumber(text);
}

/**
 * Parses JSON, and calls `convert` for each number that is not an integer
 * literal.
 */
function parseWith(
  text: string,
  convert: (rounded: number, source: string) => number,
): unknown {
  return JSON.parse(
    text,
    (_key, value: unknown, { source = "" }: { source?: string } = {}) => {
      if (typeof value !== "number") return value;
      if (!/^-?\d+$/.test(source)) return convert(value, source);
      return Number.isSafeInteger(value) ? value : BigInt(source);
    },
  );
}

/** The number of digits at which a double may start to lose precision. */
const LONG_NUMBER = 16;

/**
 * Checks for 16 consecutive characters that are digits or a decimal point. The
 * function scans each window of 16 characters backward. When it finds another
 * character, the next window starts after that character, so most of the text
 * is never read.
 */
function hasLongNumber(text: string): boolean {
  let start = 0;
  while (start + LONG_NUMBER <= text.length) {
    let i = start + LONG_NUMBER - 1;
    while (i >= start && isDigitOrPoint(text.charCodeAt(i))) i--;
    if (i < start) return true;
    start = i + 1;
  }
  return false;
}

const ZERO = "0".charCodeAt(0);
const NINE = "9".charCodeAt(0);
const POINT = ".".charCodeAt(0);

function isDigitOrPoint(code: number): boolean {
  return (code >= ZERO && code <= NINE) || code === POINT;
}

/**
 * Checks for a negative exponent of three or more digits. The lookahead keeps
 * UUIDs such as `12ae-4567-…` from matching.
 */
function hasTinyNumber(text: string): boolean {
  return text.includes("-") && /\d[eE]-\d{3,}(?![-\w"])/.test(text);
}

/** Compares the absolute values of two JSON numbers exactly. */
function isSameMagnitude(a: string, b: string): boolean {
  return a === b || normalize(a) === normalize(b);
}

/**
 * Returns a number's absolute value in a canonical form without redundant
 * zeros. For example, `-1.50` becomes `15e-1`.
 */
function normalize(number: string): string {
  const [mantissa, exponent = "0"] = number.split(/[eE]/);
  const [whole, fraction = ""] = mantissa.split(".");
  const digits = whole + fraction;
  const start = digits.search(/[1-9]/);
  if (start < 0) return "0";
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return `${digits.slice(start, end)}e${Number(exponent) + whole.length - end}`;
}

/**
 * Serializes a value like `JSON.stringify`, with support for bigints.
 *
 * @throws {TypeError} if the value has no JSON form, such as a cyclic object
 */
export function stringify(value: unknown, space?: number): string {
  try {
    return JSON.stringify(value, undefined, space);
  } catch {
    return JSON.stringify(
      value,
      (_key, item: unknown) =>
        typeof item === "bigint" ? rawJSON(item.toString()) : item,
      space,
    );
  }
}

/**
 * Serializes a value so that equal values produce the same text, regardless of
 * the order of their keys. The value must pass the {@linkcode json} validator.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { canonicalJson } from "glomers";
 *
 * assert.equal(canonicalJson({ b: [1], a: 2n }), '{"a":2,"b":[1]}');
 * ```
 */
export function canonicalJson(value: unknown): string {
  if (typeof value === "bigint") return `${value}`;
  if (typeof value !== "object" || value === null || isRawJSON(value)) {
    return JSON.stringify(value);
  }
  if (Array.isArray(value)) return `[${value.map(canonicalJson)}]`;
  const fields = Object.entries(value).map(([key, item]) =>
    `${JSON.stringify(key)}:${canonicalJson(item)}`
  );
  return `{${fields.sort()}}`;
}

/**
 * Returns the exact sum of integers of any size. As in
 * {@linkcode parseMessage}, the result is a bigint only if it is outside the
 * safe range of a number.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { exactSum } from "glomers";
 *
 * assert.equal(exactSum([1, 2]), 3);
 * assert.equal(exactSum([Number.MAX_SAFE_INTEGER, 1]), 2n ** 53n);
 * ```
 */
export function exactSum(integers: Iterable<number | bigint>): number | bigint {
  let sum = 0n;
  for (const n of integers) sum += BigInt(n);
  const number = Number(sum);
  return Number.isSafeInteger(number) ? number : sum;
}

/** The ES2026 functions for raw JSON, which Deno's types do not include yet. */
interface RawJson {
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): boolean;
}

const withRawJson = JSON as typeof JSON & RawJson;
/** `JSON.rawJSON`. */
export const rawJSON: RawJson["rawJSON"] = withRawJson.rawJSON;
/** `JSON.isRawJSON`. */
export const isRawJSON: RawJson["isRawJSON"] = withRawJson.isRawJSON;
