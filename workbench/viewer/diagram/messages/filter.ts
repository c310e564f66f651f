/** Applies the user's message filter. @module */
import { type RunDocument } from "@glomers/analysis";

/**
 * Matches the messages whose type, sender, receiver or body contain every word
 * of the filter.
 *
 * @returns 1 for each matching message, or undefined if the filter is empty
 */
export function filterMessages(
  filter: string,
  { messages }: RunDocument,
): Uint8Array | undefined {
  const words = filter.toLowerCase().split(/\s+/).filter((word) => word !== "");
  if (words.length === 0 || messages === undefined) return undefined;
  const { names, from, to, bodies, count } = messages;
  return Uint8Array.from({ length: count }, (_, i) => {
    const text = `${names[from[i]]} ${names[to[i]]} ${bodies[i]}`.toLowerCase();
    return words.every((word) => text.includes(word)) ? 1 : 0;
  });
}
