/**
 * Describes why messages were lost.
 *
 * @module
 */
import { type Fact } from "@glomers/checkers/findings";
import { capital } from "@glomers/common";
import {
  type Fate,
  type Fault,
  ROUNDING,
  type RunDocument,
} from "../run/document.ts";
import { type JournalMessage } from "./journal_view.ts";
import { killAt, killsOf } from "./kills.ts";
import { distinctNodes, formatNodes } from "./node_lists.ts";
import { deliveredFact, droppedFact, faultFact } from "./steps.ts";

const AGENTS: ReadonlyMap<Fate, string> = new Map([
  ["cut off", "a partition"],
  ["lost", "the network"],
  ["dropped by hand", "an injected fault"],
]);

/**
 * Returns the pause or kill during which a message found its recipient's queue
 * full. The only other way in which a message to a node is `undelivered` is a
 * kill that breaks its ordered link.
 */
function overflowOf(
  run: RunDocument,
  message: JournalMessage,
): Fault | undefined {
  const { fate, to, sent, ended } = message;
  if (fate !== "undelivered") return undefined;
  const kills = killsOf(run, to, sent - ROUNDING, ended + ROUNDING);
  if (kills.length > 0) return undefined;
  return run.faults.findLast(({ kind, nodes, start, end = Infinity }) =>
    (kind === "pause" || kind === "kill") && nodes.includes(to) &&
    start <= sent && ended <= end
  );
}

/** Returns a noun phrase for the thing that dropped a message, if it is known. */
export function droppedBy(
  run: RunDocument,
  message: JournalMessage,
): string | undefined {
  const fault = overflowOf(run, message);
  if (fault === undefined) return AGENTS.get(message.fate);
  const state = fault.kind === "pause" ? "paused" : "stopped";
  return `the full queue of a ${state} node`;
}

/**
 * Returns the facts that a message was dropped or arrived while its recipient
 * was down.
 */
export function lossFacts(run: RunDocument, message: JournalMessage): Fact[] {
  const { isDropped, to, ended } = message;
  const fault = isDropped ? overflowOf(run, message) : killAt(run, to, ended);
  return [
    isDropped ? droppedFact(message) : deliveredFact(message),
    ...fault === undefined ? [] : [faultFact(fault, [to])],
  ];
}

/** Describes why messages were lost, as the predicate of a sentence. */
export function describeLoss(
  run: RunDocument,
  messages: readonly JournalMessage[],
): string {
  const reasons = new Set(messages.map((message) => {
    const agent = droppedBy(run, message);
    return agent ? `dropped by ${agent}` : "addressed to a node that was down";
  }));
  const be = messages.length === 1 ? "was" : "were";
  return `${be} ${[...reasons].join(" or ")}`;
}

/** Describes the loss of messages that have the same sender and reason. */
export function describeDrop(
  run: RunDocument,
  group: readonly JournalMessage[],
): string {
  const noun = group.length === 1 ? "message" : "messages";
  const recipients = formatNodes(distinctNodes(group.map(({ to }) => to)));
  const subject = `${noun} from ${group[0].from} to ${recipients}`;
  const agent = droppedBy(run, group[0]);
  return agent === undefined
    ? `The ${subject} ${describeLoss(run, group)}.`
    : `${capital(agent)} dropped the ${subject}.`;
}
