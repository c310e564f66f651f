/**
 * Extracts a short text from a message's payload, for display on the token that
 * represents the message in the cluster view.
 *
 * @module
 */

/**
 * The fields in which the messages of workloads and services carry their
 * payloads.
 */
const PAYLOAD_FIELDS: readonly string[] = [
  "message",
  "element",
  "delta",
  "msg",
  "value",
  "to",
  "id",
  "echo",
];

/**
 * The maximum length of a word that is shown in full, and the number of
 * trailing characters that are shown for a longer word.
 */
const [LONGEST, END] = [8, 4];

/**
 * Returns the last word of a value, which usually distinguishes it from other
 * values. A long word is abbreviated.
 *
 * @returns undefined if the value is neither a string nor a number
 */
export function tokenText(value: unknown): string | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const word = `${value}`.trim().split(/\s/).at(-1) ?? "";
  return word.length <= LONGEST ? word : `…${word.slice(-END)}`;
}

/**
 * Returns a note that shows one abbreviated value next to its full form, or
 * undefined if no value is abbreviated.
 */
export function explainAbbreviation(
  values: readonly unknown[],
): string | undefined {
  const long = values.find((value) => tokenText(value)?.startsWith("…"));
  return long === undefined
    ? undefined
    : `${tokenText(long)} stands for ${long}`;
}

/**
 * Returns a message's payload if it is a string or a number.
 *
 * @param body The JSON body, which may be truncated.
 */
export function payloadOf(body: string): string | number | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(body);
  } catch {
    return undefined; // A truncated body has no token.
  }
  return payloadIn(parsed);
}

function payloadIn(parsed: unknown): string | number | undefined {
  if (typeof parsed !== "object" || parsed === null) return undefined;
  const entries = new Map<string, unknown>(Object.entries(parsed));
  for (const field of PAYLOAD_FIELDS) {
    const value = entries.get(field);
    // Other messages may use `to` for a recipient or the end of a range.
    if (field === "to" && entries.get("type") !== "cas") continue;
    if (field === "delta" && typeof value === "number" && value > 0) {
      return `+${value}`;
    }
    if (typeof value === "string" || typeof value === "number") return value;
  }
  return lastWritten(entries.get("txn") ?? entries.get("writes")) ??
    // The message may be a forwarded request.
    payloadIn(entries.get("command"));
}

/**
 * Returns the last value written by a list of micro-operations, such as `[["w",
 * key, value], ["r", key, null]]`, or by a list of `[key, value]` pairs.
 */
export function lastWritten(parts: unknown): string | number | undefined {
  if (!Array.isArray(parts)) return undefined;
  const value: unknown = parts.findLast((part) =>
    Array.isArray(part) && part.length > 1 && part[0] !== "r"
  )?.at(-1);
  return typeof value === "string" || typeof value === "number"
    ? value
    : undefined;
}
