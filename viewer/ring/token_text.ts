/**
 * What stands on a token: what a message brings, as short as that can be said.
 *
 * @module
 */

/** Where messages of the workloads, and of services, have what they bring. */
const PLACES: readonly string[] = [
  "message",
  "element",
  "delta",
  "msg",
  "value",
  "to",
  "id",
  "echo",
];

/** Longer words are known by their ends. */
const [LONGEST, END] = [8, 4];

/**
 * The last word of a value: that tells it from others.
 *
 * @returns undefined if it is neither text nor number
 */
export function shortOf(value: unknown): string | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const word = `${value}`.trim().split(/\s/).at(-1) ?? "";
  return word.length <= LONGEST ? word : `…${word.slice(-END)}`;
}

/** What the end of a long value is, once some of these are long. */
export function longWords(values: readonly unknown[]): string | undefined {
  const long = values.find((it) => shortOf(it)?.startsWith("…"));
  return long === undefined ? undefined : `${shortOf(long)} stands for ${long}`;
}

/**
 * What a message brings, if it is a text or a number.
 *
 * @param body JSON, maybe cut off
 */
export function broughtBy(body: string): string | number | undefined {
  let said: unknown;
  try {
    said = JSON.parse(body);
  } catch {
    return undefined; // too long to be kept whole, so no token either
  }
  return broughtIn(said);
}

function broughtIn(said: unknown): string | number | undefined {
  if (typeof said !== "object" || said === null) return undefined;
  const entries = new Map<string, unknown>(Object.entries(said));
  for (const place of PLACES) {
    const value = entries.get(place);
    if (place === "delta" && typeof value === "number" && value > 0) {
      return `+${value}`;
    }
    if (typeof value === "string" || typeof value === "number") return value;
  }
  return lastWritten(entries.get("txn") ?? entries.get("writes")) ??
    // A request that is passed on.
    broughtIn(entries.get("command"));
}

/** Of `[["w", key, value], ["r", key, null]]` or `[[key, value]]`: the value. */
export function lastWritten(parts: unknown): string | number | undefined {
  if (!Array.isArray(parts)) return undefined;
  const value: unknown = parts.findLast((it) =>
    Array.isArray(it) && it.length > 1 && it[0] !== "r"
  )?.at(-1);
  return typeof value === "string" || typeof value === "number"
    ? value
    : undefined;
}
