/**
 * Finds the node that chose the result of an operation, such as an ID or an
 * offset. That is the client's node, or another one that it asked.
 *
 * @module
 */
import { type Fact } from "../../checkers/findings/facts.ts";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { mentions } from "./absence.ts";
import { JournalView, type Message, sentDuring } from "./journal_view.ts";
import { outcomeFact, sentFact } from "./steps.ts";

/** The choice of a result by a node. */
export interface Issue {
  readonly operation: Operation;
  readonly node: string;
  /** The interval in ms in which the node handled the request. */
  readonly start: number;
  readonly end: number;
  readonly facts: readonly Fact[];
}

/** Returns the requests that an operation's node sent to nodes during it. */
export function requestsDuring(
  run: RunDocument,
  { node = "", start, end }: Operation,
): Message[] {
  return sentDuring(JournalView.of(run).sentBy(node), start, end)
    .filter(({ to, isReply }) => !isReply && run.nodes.includes(to));
}

/**
 * Finds the node that chose an operation's result. Returns undefined if the
 * journal is incomplete.
 *
 * @param result the result, which another node's reply would have to contain
 * @param isFor returns whether a request may have been sent for the operation
 */
export function issueOf(
  run: RunDocument,
  operation: Operation,
  result: unknown,
  isFor: (request: Message) => boolean = () => true,
): Issue | undefined {
  const journal = JournalView.of(run);
  const { node, start, end = start } = operation;
  if (!journal.isComplete || node === undefined) return undefined;
  const completion = outcomeFact(operation);
  for (const request of requestsDuring(run, operation).filter(isFor)) {
    // A reply that only repeats the request acknowledges a copy of the result.
    const reply = journal.repliesTo(request).find((candidate) =>
      candidate.isDelivered && candidate.ended <= end + ROUNDING &&
      mentions(candidate.payload, result) && !isEcho(request, candidate, result)
    );
    if (reply === undefined) continue;
    return {
      operation,
      node: reply.from,
      start: request.ended,
      end: reply.sent,
      facts: [completion, sentFact(reply)],
    };
  }
  return { operation, node, start, end, facts: [completion] };
}

/** Returns whether a reply has the result only in fields of the request. */
function isEcho(request: Message, reply: Message, result: unknown): boolean {
  return Object.entries(reply.payload).every(([name, value]) =>
    !mentions(value, result) || mentions(request.payload[name], result)
  );
}
