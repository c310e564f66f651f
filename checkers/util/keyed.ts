/**
 * Histories of several objects in one: values are `[key, value]`, as
 * `jepsen.independent` makes them.
 *
 * @module
 */
import { canonicalJson, sameJson } from "./json.ts";
import { type History, NEMESIS, type Op } from "../history.ts";
import { tableOf } from "./operation_table.ts";

/** What happened to one of several objects. */
export interface Keyed {
  /** Undefined if there is but one, and values have no key. */
  readonly key: unknown;
  /** Operations have the indices that they have in the history of all. */
  readonly history: History;
}

/** What asks for no value, so that a pair with it names a key. */
const READS: ReadonlySet<string> = new Set(["read", "get"]);

/**
 * Whether values are `[key, value]`. A normalized history states this. In any
 * other, all that was asked is so, and some
 * of it can hardly be anything else: `[key, null]`, which leaves the value open,
 * a read that does not, or a compare-and-set of `[key, [from, to]]` or
 * `[key, from, to]`.
 *
 * @param mayBePairs whether values without a key may be pairs, too
 */
export function looksKeyed(
  events: Iterable<Pick<Op, "process" | "type" | "f" | "value">>,
  mayBePairs = true,
): boolean {
  const declared = tableOf(events)?.isKeyed;
  if (declared !== undefined) return declared;
  let isSure = false;
  for (const { process, type, f, value } of events) {
    if (process === NEMESIS || type !== "invoke") continue;
    if (!isPair(value) && !isFlatCas(f, value)) return false;
    const [key, argument = null] = value;
    if (key === null) return false;
    isSure ||= !mayBePairs || isOpen(argument) || READS.has(f) ||
      f === "cas" && (Array.isArray(argument) || value.length > 2);
  }
  return isSure;
}

/** Whether it is a compare-and-set of `[key, from, to]`. */
export function isFlatCas(
  f: string,
  value: unknown,
): value is readonly [key: unknown, from: unknown, to: unknown] {
  return f === "cas" && Array.isArray(value) && value.length === 3;
}

/**
 * What was asked of an object that has a key, or what it answered.
 *
 * @param key what was asked for: an answer may leave it out
 */
export function valueAtKey(
  { f, value }: Pick<Op, "f" | "value">,
  key: unknown,
): unknown {
  if (!Array.isArray(value) || !sameJson(value[0], key)) return value;
  if (isFlatCas(f, value)) return value.slice(1);
  return value.length === 2 ? value[1] : value;
}

/** A history by the keys of its values, in order of their first operations. */
export function byKey(history: History): Keyed[] {
  if (!looksKeyed(history, false)) return [{ key: undefined, history }];
  const result = new Map<string, { key: unknown; history: Op[] }>();
  const keys = new Map<Op["process"], unknown>();
  for (const op of history) {
    if (op.process === NEMESIS) continue;
    if (op.type === "invoke" && Array.isArray(op.value)) {
      keys.set(op.process, op.value[0]);
    }
    const key = keys.get(op.process);
    result.getOrInsertComputed(
      canonicalJson(key),
      () => ({ key, history: [] }),
    ).history.push({ ...op, value: valueAtKey(op, key) });
  }
  return [...result.values()];
}

/** Whether it is nothing, or has nothing in it as `[version, value]` may. */
function isOpen(value: unknown): boolean {
  return value === null ||
    Array.isArray(value) && value.length > 0 && value.every(isOpen);
}

/** Whether it is a list of two. */
export function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}
