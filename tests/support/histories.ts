/**
 * Reads histories from texts, for tests of formats.
 *
 * @module
 */
import {
  HistoryError,
  type ReadHistory,
  readHistory,
} from "../../checkers/mod.ts";
import { stringifyJson } from "../../checkers/util/json.ts";
import { type History } from "../../checkers/history.ts";

/** A file's bytes in pieces of so many. */
async function* chunksOf(
  bytes: Uint8Array,
  size: number,
): AsyncGenerator<Uint8Array> {
  for (let i = 0; i < bytes.length; i += size) yield bytes.slice(i, i + size);
}

/** @param size of the pieces in which the file comes */
export function readText(
  text: string | Uint8Array,
  size = 1 << 16,
): Promise<ReadHistory> {
  const bytes = typeof text === "string"
    ? new TextEncoder().encode(text)
    : text;
  return readHistory(chunksOf(bytes, size));
}

/** What is said of a file that can't be read. */
export async function faultOf(text: string | Uint8Array): Promise<string> {
  try {
    await readText(text);
  } catch (error) {
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
  return "none";
}

/** What matters of events, a line each. */
export const told = (history: History): string[] =>
  history.map(({ process, type, f, value }) =>
    `${process} ${type} ${f} ${JSON.stringify(value)}`
  );

/** Events in JSON, a line each. */
export const jsonLines = (events: readonly unknown[]): string =>
  events.map((it) => stringifyJson(it) + "\n").join("");

/** Returns the expected properties of a `HistoryError`, for `assert.rejects`. */
export function refusalAt(
  line: number | undefined,
  ...suggestions: readonly string[]
): Partial<HistoryError> {
  return {
    name: "HistoryError",
    line,
    ...suggestions.length > 0 && { suggestions },
  };
}
