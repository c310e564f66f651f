/**
 * Comparisons of the values in operations and messages.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { type Message } from "./recorded.ts";

/** The fields of a body that belong to the protocol, not to the payload. */
const ENVELOPE_FIELDS: readonly string[] = ["msg_id", "in_reply_to"];

const MICRO_OPERATIONS: readonly unknown[] = [
  "r",
  "read",
  "w",
  "write",
  "append",
  "send",
  "poll",
];

function isComposite(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

/** Compares by structure. A report stores a long integer as a string. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a === "bigint" || typeof b === "bigint") return `${a}` === `${b}`;
  if (!isComposite(a) || !isComposite(b)) return (a ?? null) === (b ?? null);
  const names = Object.keys(a);
  return Array.isArray(a) === Array.isArray(b) &&
    names.length === Object.keys(b).length &&
    names.every((name) => name in b && isSame(a[name], b[name]));
}

/** Returns whether a value is the container or is nested in it. */
export function contains(container: unknown, value: unknown): boolean {
  if (isSame(container, value)) return true;
  return isComposite(container) &&
    Object.values(container).some((part) => contains(part, value));
}

/** Like {@linkcode contains}, but also matches the field names of objects. */
export function mentions(container: unknown, value: unknown): boolean {
  if (isSame(container, value)) return true;
  if (!isComposite(container)) return false;
  const isField = !Array.isArray(container) && !isComposite(value) &&
    Object.hasOwn(container, `${value}`);
  return isField ||
    Object.values(container).some((part) => mentions(part, value));
}

/** Returns the values in the body of a message, without its envelope. */
export function payloadOf({ body }: Message): unknown[] {
  return Object.entries(body)
    .filter(([name]) => !ENVELOPE_FIELDS.includes(name))
    .map(([, value]) => value);
}

/**
 * Returns the results of a completed operation. The keys, offsets and writes of
 * a transaction are not results.
 *
 * @param key the only key to consider, if any
 */
export function resultsOf({ value }: Op, key: unknown): unknown[] {
  if (isTransaction(value)) {
    return value.flatMap((microOperation) => readsOf(microOperation, key));
  }
  if (key === undefined || !isComposite(value)) return [value];
  if (!Array.isArray(value)) {
    return Object.hasOwn(value, `${key}`) ? [value[`${key}`]] : [value];
  }
  const isKeyed = value.length === 2 && isSame(value[0], key);
  return isKeyed ? [value[1]] : [value];
}

function isTransaction(value: unknown): value is unknown[][] {
  return Array.isArray(value) && value.length > 0 &&
    value.every((part) =>
      Array.isArray(part) && MICRO_OPERATIONS.includes(part[0])
    );
}

function readsOf([f, target, result]: unknown[], key: unknown): unknown[] {
  if (f === "poll" && isComposite(target)) {
    return Object.entries(target)
      .filter(([name]) => key === undefined || name === `${key}`)
      .flatMap(([, records]) => Array.isArray(records) ? records : [])
      .map((record) => Array.isArray(record) ? record[1] : record);
  }
  const isRead = f === "r" || f === "read";
  return isRead && (key === undefined || isSame(target, key)) ? [result] : [];
}

/** Formats a value for the description of a problem. */
export function format(value: unknown): string {
  return JSON.stringify(
    value,
    (_name, part) => typeof part === "bigint" ? `${part}` : part,
  );
}
