/**
 * Shows the messages that a node had received when it crashed.
 *
 * @module
 */
import { type Finding } from "../../../checkers/findings/finding.ts";
import { say } from "../../../checkers/findings/sentence.ts";
import { deliveredFact } from "../steps.ts";
import { receiptStep } from "./bug.ts";
import { isRequest, type Traffic } from "./traffic.ts";

/** The number of deliveries that are shown. */
const MAX_DELIVERIES = 3;
/** The gap in ms below which two lines may reach a process in one read. */
const SAME_READ = 1;
/** Matches what common JSON parsers print about data after a complete value. */
const JSON_ERROR =
  /after JSON|in JSON at|Extra data|trailing characters|after top-level value/;

/**
 * Adds the first requests after the last one that the node answered, or else its
 * last delivery. Later requests may have been delivered to a dead process.
 */
export function withLastDeliveries(
  { journal }: Traffic,
  finding: Finding,
): Finding {
  const node = finding.subject?.value;
  if (typeof node !== "string" || !journal.isComplete) return finding;
  const delivered = journal.sentTo(node).filter(({ isDelivered }) =>
    isDelivered
  )
    .sort((a, b) => a.ended - b.ended);
  const lastAnswered = delivered
    .findLastIndex((message) => journal.repliesTo(message).length > 0);
  // A node that never started has nothing to do with the messages sent to it.
  if (lastAnswered < 0) return finding;
  const pending = delivered.slice(lastAnswered + 1).filter(isRequest)
    .slice(0, MAX_DELIVERIES);
  const shown = pending.length > 0 ? pending : delivered.slice(-1);
  const steps = shown.map(receiptStep);
  const [first, second] = pending;
  // The details quote the end of the node's stderr.
  const isAboutJson = finding.details.some((text) => JSON_ERROR.test(text));
  if (
    !isAboutJson || second === undefined ||
    second.ended - first.ended >= SAME_READ
  ) {
    return { ...finding, steps };
  }
  const remark =
    say`Two requests reached ${node} less than ${SAME_READ} ms apart, and it answered neither. Check that it splits its input into lines, because one read can return several messages.`;
  return {
    ...finding,
    steps,
    remarks: [remark],
    facts: [first, second].map(deliveredFact),
  };
}
