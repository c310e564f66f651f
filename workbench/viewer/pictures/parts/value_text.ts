/** Formats keys and values for the limited space in a picture. @module */
import { stringifyJson } from "@glomers/common";

/** The number of characters that fit in a token. */
const MAX_LENGTH = 10;

/** Truncates text without splitting a surrogate pair. */
function truncated(text: string): string {
  const characters = [...text.slice(0, 2 * (MAX_LENGTH + 1))];
  return characters.length <= MAX_LENGTH
    ? text
    : `${characters.slice(0, MAX_LENGTH - 1).join("")}…`;
}

/** Formats a value as JSON. A missing value is shown as `none`. */
export function valueText(value: unknown): string {
  return value === undefined || value === null
    ? "none"
    : truncated(stringifyJson(value));
}

/** Formats a key. A string is shown without quotes. */
export function keyText(key: unknown): string {
  const isWord = typeof key === "string" && key !== "";
  return truncated(isWord ? key : `${stringifyJson(key)}`);
}
