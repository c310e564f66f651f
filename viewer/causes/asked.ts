/**
 * Which node did what a client asked for: the one that it asked, or another one
 * that this one asked in turn.
 *
 * @module
 */
import { type Operation, type RunDocument } from "../run/document.ts";

/** Requests that a node made to others while it served an operation. */
export function requestsFor(
  { messages, nodes }: RunDocument,
  { node = "", start, end = start }: Operation,
): number[] {
  if (messages === undefined) return [];
  const { names, from, to, sent, bodies } = messages;
  const found: number[] = [];
  for (let i = 0; i < messages.count && sent[i] <= end; i++) {
    if (
      sent[i] >= start && names[from[i]] === node &&
      nodes.includes(names[to[i]]) && !bodies[i].includes('"in_reply_to"')
    ) found.push(i);
  }
  return found;
}

/** Who gave the answer. */
export function answeredBy(run: RunDocument, operation: Operation): string {
  const { messages } = run;
  const [first] = requestsFor(run, operation);
  return messages === undefined || first === undefined
    ? operation.node ?? ""
    : messages.names[messages.to[first]];
}
