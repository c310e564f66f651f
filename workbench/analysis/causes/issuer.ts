/**
 * Finds the node that chose the result of an operation, such as an ID or an
 * offset. This is either the node that the client contacted or another node
 * from which that node requested the result.
 *
 * @module
 */
import { type Fact } from "@glomers/checkers/findings";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { mentions } from "./absence.ts";
import { JournalView, type Message, sentDuring } from "./journal_view.ts";
import { outcomeFact, sentFact } from "./steps.ts";

/** The event in which a node issued the result of an operation. */
export interface Issue {
  readonly operation: Operation;
  readonly node: string;
  /** The interval in ms in which the node handled the request. */
  readonly start: number;
  readonly end: number;
  readonly facts: readonly Fact[];
}

/**
 * Returns the requests that the node handling an operation sent to other nodes
 * while the operation was in progress.
 */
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
 * @param result the value to look for in the replies from other nodes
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
    // If the request already contained the result, the peer only acknowledged a
    // copy of the result and did not choose it.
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

/**
 * Returns whether a reply only echoes the result, that is, whether every field
 * that contains the result in the reply also contained it in the request.
 */
function isEcho(request: Message, reply: Message, result: unknown): boolean {
  return Object.entries(reply.payload).every(([name, value]) =>
    !mentions(value, result) || mentions(request.payload[name], result)
  );
}
