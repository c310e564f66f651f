/**
 * The writes of transactions and Kafka sends, and how to recognize them in the
 * data that nodes exchange. A value is written to a key only once in a run.
 *
 * @module
 */
import {
  displayValue,
  type Finding,
  nameOf,
  say,
  type Sentence,
} from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { operationsOf } from "../steps.ts";

/** A write, append or send that an operation attempted. */
export interface Write {
  readonly operation: Operation;
  readonly f: "w" | "append" | "send";
  readonly key: unknown;
  readonly value: unknown;
}

/** The maximum number of operations per finding whose writes are traced. */
const MAX_OPERATIONS = 10;

export function writesOf(operation: Operation): Write[] {
  const steps: unknown[] = Array.isArray(operation.value)
    ? operation.value
    : [];
  return steps.filter(Array.isArray).flatMap(([f, key, value]) =>
    f === "w" || f === "append" || f === "send"
      ? [{ operation, f, key, value }]
      : []
  );
}

/**
 * Returns the writes of a finding's operations. If the finding is about one
 * key, returns only the writes to that key.
 */
export function writesIn(run: RunDocument, finding: Finding): Write[] {
  return [...new Set(operationsOf(run, finding))]
    .slice(0, MAX_OPERATIONS)
    .flatMap(writesOf)
    .filter(({ key }) =>
      finding.key === undefined || `${key}` === `${finding.key}`
    );
}

/** Returns whether the same transaction later overwrites this write. */
export function isIntermediate({ operation, f, key, value }: Write): boolean {
  const last = writesOf(operation).findLast((write) => write.key === key);
  return f === "w" && last?.value !== value;
}

/** Returns a phrase such as `the append of 3 to key 5`. */
export function describeWrite({ f, key, value }: Write): Sentence {
  const noun = f === "w" ? "write" : f;
  return say`the ${noun} of ${displayValue(value)} to ${nameOf(key)}`;
}

/**
 * Returns whether `data` equals the written value or, for an append or send, is
 * a list that contains the value.
 */
export function isValueOf(data: unknown, { f, value }: Write): boolean {
  if (f === "w") return data === value;
  // An element of a log may be a pair of offset and message.
  return Array.isArray(data) &&
    data.some((element) =>
      (Array.isArray(element) ? element.at(-1) : element) === value
    );
}

/**
 * Returns whether data contains a write as `{[key]: value}`, `{key, value}`,
 * `[key, value]` or `[f, key, value]`. Other encodings are not recognized.
 */
export function containsWrite(data: unknown, write: Write): boolean {
  if (typeof data !== "object" || data === null) return false;
  const isKey = (key: unknown): boolean =>
    typeof key !== "object" && `${key}` === `${write.key}`;
  if (Array.isArray(data)) {
    if (data[0] === "r") return false;
    if (data[0] === write.f) return isKey(data[1]) && data[2] === write.value;
    if (data.length === 2 && isKey(data[0]) && isValueOf(data[1], write)) {
      return true;
    }
    return data.some((part) => containsWrite(part, write));
  }
  const fields = new Map(Object.entries(data));
  if (isValueOf(fields.get(`${write.key}`), write)) return true;
  const key = fields.get("key") ?? fields.get("k");
  const hasValue = VALUE_FIELDS.map((name) => fields.get(name))
    .some((value) => value === write.value || isValueOf(value, write));
  return isKey(key) && hasValue ||
    fields.values().some((part) => containsWrite(part, write));
}

/** The usual names of the value field in an object that has a `key` field. */
const VALUE_FIELDS: readonly string[] = ["value", "val", "v", "msg"];
