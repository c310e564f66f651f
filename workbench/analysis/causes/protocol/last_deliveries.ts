/**
 * Shows the messages that a node had received when it crashed or failed an
 * assertion.
 *
 * @module
 */
import { type Finding, say } from "@glomers/checkers/findings";
import { ROUNDING } from "../../run/document.ts";
import { receiptStep } from "./bug.ts";
import { isRequest, type Traffic } from "./traffic.ts";

/** The number of deliveries that are shown. */
const MAX_DELIVERIES = 3;

/**
 * Adds the messages that may have triggered a crash or a failed assertion to its
 * finding. In a simulation, these were delivered at the same instant.
 *
 * The exit of a real process is noticed later, so a crash is otherwise shown with
 * the first few requests after the last one that the node answered. The last
 * delivery is always shown if there are no such requests.
 */
export function withLastDeliveries(
  traffic: Traffic,
  finding: Finding,
): Finding {
  const { journal } = traffic;
  const { subject, called, at = Infinity } = finding;
  const node = subject?.value;
  if (typeof node !== "string" || !journal.isComplete) return finding;
  const delivered = traffic.deliveriesTo(node)
    .filter(({ ended }) => ended <= at + ROUNDING);
  const lastAnswered = delivered
    .findLastIndex((message) => journal.repliesTo(message).length > 0);
  // If the node never answered anything, it failed at startup, so the messages
  // sent to it did not cause the crash.
  if (lastAnswered < 0) return finding;
  const unanswered = delivered.slice(lastAnswered + 1);
  const simultaneous =
    (unanswered.length > 0 ? unanswered : delivered.slice(-1))
      .filter(({ ended }) => ended >= at - ROUNDING).slice(-MAX_DELIVERIES);
  const pending = called === "crash"
    ? unanswered.filter(isRequest).slice(0, MAX_DELIVERIES)
    : [];
  const shown = simultaneous.length > 0 ? simultaneous : pending;
  if (shown.length > 0) return { ...finding, steps: shown.map(receiptStep) };
  return {
    ...finding,
    steps: delivered.slice(-1).map(receiptStep),
    remarks: [
      ...finding.remarks ?? [],
      say`This was the node's last message before the failure, and may be unrelated to it.`,
    ],
  };
}
