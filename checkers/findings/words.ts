/**
 * Formats operations and values for messages.
 *
 * @module
 */
import { stringifyJson, truncate } from "@glomers/common";
import { abridgeData, abridgeString } from "./abridge.ts";
import {
  CLIENT_NAME,
  type ClientOf,
  type Op,
  who,
} from "../history/history.ts";
import { type Token, token } from "./sentence.ts";

/** Names an event and its client: `op 17 of client 3 (n0)`. */
export function eventName(op: Op): string {
  return `op ${op.index} of ${who(op)}`;
}

/** Formats the time of an event since the start of the run: `1.250 s`. */
export function seconds({ time }: Pick<Op, "time">): string {
  return `${(time / 1e9).toFixed(3)} s`;
}

/**
 * Returns the subset of an event's fields that is included in check results.
 */
export function brief(
  op: Op & ClientOf,
): Pick<Op, "index" | "process" | "node" | "type" | "value"> {
  const { index, process, node, type, value, [CLIENT_NAME]: name } = op;
  return {
    index,
    process,
    ...(node && { node }),
    type,
    value,
    ...(name && { [CLIENT_NAME]: name }),
  };
}

const MAX_VALUE_LENGTH = 200;

/**
 * Truncates the text of a value for a message. Returns "nothing" if the text is
 * undefined.
 */
export function shorten(text: string | undefined): string {
  if (text === undefined) return "nothing";
  return truncate(text, MAX_VALUE_LENGTH);
}

/**
 * The maximum length of a list that is shown in full. For a longer list, only
 * the first and last elements are shown.
 */
const SHOWN_ELEMENTS = 8;

/** Formats a transaction or value as JSON, in about 200 characters at most. */
export function show(value: unknown): string {
  const text = (value: unknown): string => {
    if (!Array.isArray(value)) return stringifyJson(value);
    const items = value.map(text);
    if (items.length > SHOWN_ELEMENTS && !value.some(Array.isArray)) {
      items.splice(3, items.length - 6, "…");
    }
    return `[${items.join(",")}]`;
  };
  return shorten(text(value));
}

/** The maximum length of the JSON of an object that is shown in full. */
const MAX_TOKEN_LENGTH = 60;

/** Returns a value for display, shortened if it is long. */
export function displayValue(value: unknown): Token | string {
  const isLong = typeof value === "object" && value !== null &&
    stringifyJson(value).length > MAX_TOKEN_LENGTH;
  return isLong ? show(value) : token(abridgeData(value));
}

/** Names a key: `x`, or `key 5`. */
export function nameOf(key: unknown): string {
  const name = abridgeString(
    typeof key === "string" ? key : stringifyJson(key),
  );
  return typeof key === "string" && !/^\d*$/.test(key) ? name : `key ${name}`;
}

/** Checks whether a value is absent or an empty list. */
export const isNothing = (value: unknown) =>
  value === null || value === undefined ||
  (Array.isArray(value) && value.length === 0);

/** Shortens a list without reordering it, and omits the relevant items last. */
export function keepRelevant<T>(
  items: readonly T[],
  max: number,
  isRelevant: (item: T) => boolean,
): T[] {
  let others = max - items.filter(isRelevant).length;
  return items.filter((item) => isRelevant(item) || others-- > 0).slice(0, max);
}
