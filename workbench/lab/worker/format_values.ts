/**
 * Converts the arguments of `console.log` to text. Browsers do not expose their
 * own formatter.
 *
 * @module
 */

/** The depth below which objects are abbreviated, which also ends cycles. */
const MAX_DEPTH = 4;
/** The number of items to show from each collection. */
const MAX_ITEMS = 100;

/** Formats values on one line, except that errors include their stack trace. */
export function formatValues(values: readonly unknown[]): string {
  return values.map((value) => {
    if (typeof value === "string") return value;
    if (!(value instanceof Error)) return format(value, 0);
    const { stack = "", message } = value;
    return stack.includes(message) ? stack : `${value}\n${stack}`;
  }).join(" ");
}

function format(value: unknown, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return `[Function ${value.name}]`;
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Error) return `${value}`;
  if (value instanceof Promise) return "Promise";
  if (depth === MAX_DEPTH) return "…";
  const nested = (item: unknown) => format(item, depth + 1);
  if (Array.isArray(value)) return `[${list(value, nested)}]`;
  if (value instanceof Set) return `Set {${list([...value], nested)}}`;
  if (value instanceof Map) {
    const entries = list([...value], (entry) => entry.map(nested).join(" => "));
    return `Map {${entries}}`;
  }
  const fields = Object.entries(value);
  return `{${list(fields, ([key, item]) => `${key}: ${nested(item)}`)}}`;
}

function list<T>(items: readonly T[], formatItem: (item: T) => string): string {
  const shown = items.slice(0, MAX_ITEMS).map(formatItem);
  if (items.length > MAX_ITEMS) {
    shown.push(`… ${items.length - MAX_ITEMS} more`);
  }
  return shown.join(", ");
}
