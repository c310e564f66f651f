/**
 * Describes the reads and writes, or sends and polls, of a transaction.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { and, list, say, type Sentence } from "./sentence.ts";
import { displayValue, isNothing, keepRelevant, nameOf } from "./words.ts";
import { shows } from "./micro_operations.ts";
import { displayAgainst } from "./differences.ts";

/**
 * The keys and values that a finding is about. Descriptions of long lists
 * mention only these keys and values.
 */
export interface Focus {
  readonly key?: unknown;
  /** The keys to describe. The default is a list that contains only `key`. */
  readonly keys?: readonly unknown[];
  readonly values: readonly unknown[];
}

/** A read, a write, a send or a poll. */
type MicroOperation = readonly [f: string, ...more: readonly unknown[]];

/**
 * Checks whether a value is a list of reads and writes, or of sends and polls.
 */
export const isTransaction = (
  value: unknown,
): value is readonly MicroOperation[] =>
  Array.isArray(value) && value.length > 0 &&
  value.every((item) =>
    Array.isArray(item) &&
    ["r", "w", "append", "send", "poll"].includes(item[0])
  );

/**
 * The maximum number of items that a description lists, whether they are parts
 * of a transaction or messages returned by a poll.
 */
const PARTS = 5;

/**
 * Describes a transaction. If it accesses any of the keys in `focus`, only its
 * accesses to those keys are described.
 *
 * @param deletes whether its writes of null were recorded as deletes
 */
export function describeTransaction(
  microOperations: readonly MicroOperation[],
  focus: Focus,
  deletes = false,
): Sentence {
  const keys = focus.keys ?? (focus.key === undefined ? [] : [focus.key]);
  const atKeys = microOperations.filter(([f, name]) =>
    f === "poll" || keys.some((key) => sameJson(key, name))
  );
  const groups = groupAdjacent(atKeys.length > 0 ? atKeys : microOperations);
  const isInFocus = ([, , value]: MicroOperation): boolean =>
    focus.values.some((subject) => shows(value, subject));
  const parts = keepRelevant(groups, PARTS, (some) => some.some(isInFocus))
    .map((some) =>
      deletes && some.every(([f, , value]) => f === "w" && value === null)
        ? say`deleted ${nameOf(some[0][1])}`
        : part(some, focus)
    );
  return and(
    groups.length > PARTS ? [...parts, say`more`] : parts,
  );
}

/** Groups adjacent micro-operations that have the same function and key. */
function groupAdjacent(
  microOperations: readonly MicroOperation[],
): MicroOperation[][] {
  const groups: MicroOperation[][] = [];
  for (const item of microOperations) {
    const [[f, key] = []] = groups.at(-1) ?? [];
    if (f === item[0] && f !== "poll" && sameJson(key, item[1])) {
      groups[groups.length - 1].push(item);
    } else groups.push([item]);
  }
  return groups;
}

function part(some: readonly MicroOperation[], focus: Focus): Sentence {
  const [[f, key]] = some;
  const values = list(some.map(([, , value]) => {
    if (f === "r" && isNothing(value)) return "nothing";
    // The value of an acknowledged send is an `[offset, message]` pair.
    return displayAgainst(
      f === "send" && Array.isArray(value) ? value[1] : value,
      [],
      focus.values,
    );
  }));
  switch (f) {
    case "r":
      return some.every(([, , value]) => isNothing(value))
        ? say`found ${nameOf(key)} empty`
        : say`read ${values} from ${nameOf(key)}`;
    case "w":
      return say`wrote ${values} to ${nameOf(key)}`;
    case "append":
      return say`appended ${values} to ${nameOf(key)}`;
    case "send":
      return say`sent ${values} to ${nameOf(key)}`;
    default:
      return polled(key, focus);
  }
}

/**
 * Describes the result of a poll, given the offsets and messages of each key.
 */
function polled(answer: unknown, { key, values }: Focus): Sentence {
  const logs = typeof answer === "object" && answer !== null
    ? Object.entries(answer)
    : [];
  const messages = logs.flatMap(([name, log]) =>
    (key === undefined || sameJson(name, key)) && Array.isArray(log)
      ? log.map((item) => Array.isArray(item) ? item[1] : item)
      : []
  );
  if (messages.length === 0) return say`polled nothing`;
  if (messages.length <= PARTS) {
    return say`polled ${list(messages.map(displayValue))}`;
  }
  const isThere = (value: unknown) =>
    messages.some((item) => sameJson(item, value));
  const shown = values.filter(isThere);
  if (shown.length > 0) return say`polled ${list(shown.map(displayValue))}`;
  const missed = values.length === 0
    ? []
    : say`, but not ${list(values.slice(0, PARTS).map(displayValue), "or")}`;
  return say`polled ${messages.length} messages${missed}`;
}
