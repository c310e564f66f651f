/**
 * Truncation of long texts for messages and labels.
 *
 * @module
 */

/** Returns at most `maxLength` characters, and an ellipsis if any are omitted. */
export function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}…`;
}

/** Truncates a text, and appends its full length if any of it is omitted. */
export function truncateWithLength(text: string, maxLength: number): string {
  return text.length <= maxLength
    ? text
    : `${truncate(text, maxLength)} (${text.length} characters)`;
}
