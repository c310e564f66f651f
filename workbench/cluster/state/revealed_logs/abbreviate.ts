/** Abbreviates values so that they fit in a cell of the log picture. @module */
import { stringifyJson } from "@glomers/common";

/** The number of characters that fit in a cell. */
const MAX_LABEL = 5;

/** Returns a value as text of at most five characters. */
export function abbreviate(value: unknown): string {
  const text = typeof value === "string" && value !== ""
    ? value
    : `${stringifyJson(value)}`;
  // Count code points, so that no surrogate pair is split.
  const characters = [...text.slice(0, 2 * (MAX_LABEL + 1))];
  return characters.length <= MAX_LABEL
    ? text
    : `${characters.slice(0, MAX_LABEL - 1).join("")}…`;
}
