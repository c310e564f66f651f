/**
 * The sizes of values and messages. A message is one string, and V8's longest
 * string has about 512 MB, so nothing that accumulates may travel in one piece.
 *
 * @module
 */
import { ErrorCode, RpcError } from "./errors.ts";
import { stringify } from "./json.ts";

/** The size of the largest value that the solutions accept, in bytes. */
const MAX_VALUE_BYTES = 32_000_000;
/** The size of the largest batch of several values, in bytes. */
export const MAX_BATCH_BYTES = 4_000_000;

/** A character that takes more than one byte in JSON. */
const SPECIAL = /[^ !#-[\]-~]/;

/** Returns the size of a value's JSON in UTF-8, however long it would be. */
export function jsonBytes(value: unknown): number {
  if (typeof value === "number") return `${value}`.length;
  if (typeof value === "string" && !SPECIAL.test(value)) {
    return value.length + 2;
  }
  if (Array.isArray(value)) {
    let bytes = 1 + Math.max(value.length, 1); // The brackets and commas.
    for (const item of value) bytes += jsonBytes(item);
    return bytes;
  }
  if (isPlainObject(value)) {
    let bytes = 1; // Each field adds a colon, and a comma or the last brace.
    for (const [key, field] of Object.entries(value)) {
      bytes += jsonBytes(key) + jsonBytes(field) + 2;
    }
    return Math.max(bytes, "{}".length);
  }
  return utf8Bytes(stringify(value) ?? "null");
}

/** Counts the bytes of a text, because encoding it would allocate them. */
function utf8Bytes(text: string): number {
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    const isSurrogate = code >= 0xd800 && code < 0xe000; // A pair has 4 bytes.
    if (code >= 0x80) bytes += code < 0x800 || isSurrogate ? 1 : 2;
  }
  return bytes;
}

function isPlainObject(value: unknown): value is object {
  return typeof value === "object" && value !== null &&
    Object.getPrototypeOf(value) === Object.prototype;
}

/**
 * Refuses a client's value whose JSON has more than 32 MB.
 *
 * @throws {RpcError} {@linkcode ErrorCode.malformedRequest}
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { checkSize } from "glomers";
 *
 * checkSize({ text: "small" });
 * assert.throws(() => checkSize("x".repeat(33_000_000)), { code: 12 });
 * ```
 */
export function checkSize(value: unknown): void {
  const bytes = jsonBytes(value);
  if (bytes <= MAX_VALUE_BYTES) return;
  throw new RpcError(
    ErrorCode.malformedRequest,
    `the value has ${bytes} bytes of JSON, but the limit is ` +
      `${MAX_VALUE_BYTES}: send it in several requests`,
  );
}

/**
 * Divides items, in order, into batches of at most 4 MB of JSON. A larger item
 * gets a batch of its own. Each batch is measured only when it is requested.
 *
 * @param contentOf returns the part of an item that is sent, by default all
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { inBatches } from "glomers";
 *
 * const large = "x".repeat(3_000_000);
 * const [first, second] = inBatches([1, large, large, 2]);
 * assert.deepEqual([first, second], [[1, large], [large, 2]]);
 * ```
 */
export function* inBatches<T>(
  items: Iterable<T>,
  contentOf: (item: T) => unknown = (item) => item,
): Generator<T[], void> {
  let batch: T[] = [];
  let total = 0;
  for (const item of items) {
    const bytes = jsonBytes(contentOf(item)) + 1;
    if (batch.length > 0 && total + bytes > MAX_BATCH_BYTES) {
      yield batch;
      [batch, total] = [[], 0];
    }
    batch.push(item);
    total += bytes;
  }
  if (batch.length > 0) yield batch;
}
