/**
 * Finds the requests and replies that belong to an operation.
 *
 * @module
 */
import { ROUNDING } from "@glomers/analysis";
import { lowerBound } from "../operations/spans.ts";
import { type Scene } from "../scene.ts";

/**
 * Returns the indexes of an operation's messages, in send order. These are the
 * requests that the client sent during the operation and the replies to them,
 * including late replies.
 */
export function exchangeOf(
  { run: { messages, operations, clients, duration } }: Scene,
  operation: number,
): number[] {
  if (messages === undefined) return [];
  const { client, start, end = duration } = operations[operation];
  const ids = new Set(clients[client]?.ids ?? []);
  const isOperationClient = messages.names.map((name) => ids.has(name));
  const { count, sent, from, to, bodies } = messages;
  const found: number[] = [];
  /** The client ID and message ID of each request. */
  const requests = new Set<string>();
  const first = lowerBound(sent, start - ROUNDING);
  for (let i = first; i < count; i++) {
    if (isOperationClient[from[i]]) {
      const id = numberOf(bodies[i], "msg_id");
      // Ignore requests that belong to later operations.
      if (sent[i] > end + ROUNDING || id === undefined) continue;
      requests.add(`${from[i]} ${id}`);
      found.push(i);
    } else if (isOperationClient[to[i]] && requests.size > 0) {
      const id = numberOf(bodies[i], "in_reply_to");
      if (requests.has(`${to[i]} ${id}`)) found.push(i);
    }
  }
  return found;
}

/** Extracts a numeric field such as `msg_id` without parsing the body. */
const numberOf = (body: string, name: string): string | undefined =>
  new RegExp(`"${name}":(\\d+)`).exec(body)?.[1];
