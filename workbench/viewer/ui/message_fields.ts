/** Summarizes the body of a message for the label of its arrow. @module */
import { counted, truncate } from "@glomers/common";

/** The fields that identify a message but do not describe its contents. */
const ENVELOPE: ReadonlySet<string> = new Set([
  "type",
  "msg_id",
  "in_reply_to",
]);

/** The maximum length of a field's name or value, in characters. */
const MAX_LENGTH = 18;

/**
 * Returns the fields of a JSON body as `name=value`, in the order in which the
 * sender wrote them. A body that was truncated has no fields.
 */
export function fieldsOf(body: string): string[] {
  let parsed: unknown;
  try {
    parsed = JSON.parse(body);
  } catch {
    return [];
  }
  return Object.entries(typeof parsed === "object" ? parsed ?? {} : {})
    .filter(([name]) => !ENVELOPE.has(name))
    .map(([name, value]) => `${truncate(name, MAX_LENGTH)}=${brief(value)}`);
}

function brief(value: unknown): string {
  const text = JSON.stringify(value);
  if (text.length <= MAX_LENGTH) return text;
  if (Array.isArray(value)) return `[${counted(value.length, "item")}]`;
  return typeof value === "object" && value !== null
    ? `{${counted(Object.keys(value).length, "key")}}`
    : truncate(text, MAX_LENGTH);
}
