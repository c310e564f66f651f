/**
 * Truncation of long texts for messages and labels.
 *
 * @module
 */

/**
 * Truncates text to `maxLength` characters, and appends an ellipsis if any
 * characters were removed.
 */
export function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}…`;
}

/**
 * Truncates text like `truncate`, and appends the original length if any
 * characters were removed.
 */
export function truncateWithLength(text: string, maxLength: number): string {
  return text.length <= maxLength
    ? text
    : `${truncate(text, maxLength)} (${text.length} characters)`;
}
