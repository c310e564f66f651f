/**
 * Proves from the journal that no message of a given kind was sent. Each proof returns a `Fact`, or undefined if a matching message
 * exists or the journal is incomplete.
 *
 * @module
 */
import { type Fact, type MessagePattern } from "@glomers/checkers/findings";
import { type RunDocument } from "../run/document.ts";
import { type JournalMessage, JournalView } from "./journal_view.ts";

/** A message pattern that specifies senders and recipients. */
type Pattern =
  & Omit<MessagePattern, "replyTo">
  & Required<Pick<MessagePattern, "from" | "to">>;

/** Returns the names of the nodes and services. */
export function serversOf({ nodes, services }: RunDocument): string[] {
  return [...nodes, ...services];
}

/** Proves that no message matching the pattern was sent. */
export function neverSent(
  run: RunDocument,
  pattern: Pattern,
): Fact | undefined {
  return isAbsent(run, pattern)
    ? { kind: "never-sent", ...pattern }
    : undefined;
}

/** Proves that the nodes sent nothing to each other or to a service. */
export function neverCommunicated(run: RunDocument): Fact | undefined {
  return neverSent(run, { from: run.nodes, to: serversOf(run) });
}

function isAbsent(
  run: RunDocument,
  pattern: Pattern,
): boolean {
  const journal = JournalView.of(run);
  const { from, to, type, value } = pattern;
  const { after = -Infinity, until = Infinity } = pattern;
  if (!journal.isComplete || from.length === 0 || to.length === 0) return false;
  const mayMatch = (message: JournalMessage): boolean =>
    after < message.sent && message.sent <= until &&
    (type === undefined || message.type === type) &&
    (value === undefined || !message.isReadable ||
      mentions(message.payload, value));
  // The journal does not name the node that forwarded a client's request.
  const mayBeForwarded = journal.forwarded()
    .some((message) => to.includes(message.to) && mayMatch(message));
  return !mayBeForwarded &&
    !from.some((sender) =>
      to.some((recipient) => journal.between(sender, recipient).some(mayMatch))
    );
}

/** Returns whether a number or string occurs in data, as a value or a key. */
function mentions(data: unknown, value: unknown): boolean {
  if (typeof data !== "object" || data === null) {
    return `${data}` === `${value}`;
  }
  return (!Array.isArray(data) && Object.hasOwn(data, `${value}`)) ||
    Object.values(data).some((part) => mentions(part, value));
}
