/**
 * Finds nodes that waited for each other's replies during a failed request.
 *
 * @module
 */
import { inHistoryOrder, list, say } from "@glomers/checkers/findings";
import { ROUNDING } from "../../run/document.ts";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { distinctNodes, formatNodes } from "../node_lists.ts";
import { deliveredFact } from "../steps.ts";
import { type Bug, failureSteps, receiptStep, typeOf } from "./bug.ts";
import { deadlineOf, type FailedRequest } from "./failures.ts";
import { reactionsTo } from "./reactions.ts";
import { isRequest, type Traffic } from "./traffic.ts";

/** The shortest wait that counts, in ms. The calls of correct nodes cross too. */
const MIN_WAIT = 100;

const mayBeReply = ({ isReply, isReadable }: JournalMessage): boolean =>
  isReply || !isReadable;

const answeredAt = (traffic: Traffic, request: JournalMessage): number =>
  traffic.replyTo(request)?.sent ?? Infinity;

/** Returns one bug for all failures at nodes that were in or behind a cycle. */
export function findWaitCycles(
  traffic: Traffic,
  failures: readonly FailedRequest[],
): Bug[] {
  if (failures.length === 0 || !traffic.journal.isComplete) return [];
  const held = Map.groupBy(heldCalls(traffic), ({ from }) => from);
  const waits = failures.flatMap((failure) => {
    const { request } = failure;
    const end = Math.min(answeredAt(traffic, request), deadlineOf(failure));
    const hasWaited = request.isDelivered && request.ended + MIN_WAIT <= end;
    if (!hasWaited || end === Infinity) return [];
    // Another node's timeout may have broken the cycle shortly before the end.
    for (const time of [end, (request.ended + end) / 2]) {
      const cycle = cycleFrom(
        request.to,
        (node) =>
          (held.get(node) ?? []).filter((call) => isStuck(traffic, call, time)),
      );
      if (cycle !== undefined) return [{ failure, cycle, time }];
    }
    return [];
  });
  if (waits.length === 0) return [];
  const [{ failure, cycle, time }] = waits;
  const nodes = formatNodes(distinctNodes(cycle.map(({ from }) => from)));
  const since = Math.max(...cycle.map(({ ended }) => ended));
  const calls = cycle.map((call) =>
    `${typeOf(call)} from ${call.from} to ${call.to}`
  );
  return [{
    draft: {
      type: "wait-cycle",
      headline: say`${nodes} waited for each other's replies`,
      cause: {
        type: "unanswered-cycle",
        text: say`${list(calls)} were delivered, and ${
          Math.round(time - since)
        } ms later they still had no reply. Check whether a node can answer its peers while it waits for a reply.`,
        facts: cycle.flatMap((call) => [deliveredFact(call), {
          kind: "never-sent",
          from: [call.to],
          replyTo: call.id,
          after: call.ended,
          until: time - ROUNDING,
        }]),
      },
      steps: inHistoryOrder([
        ...failureSteps(failure),
        ...cycle.map(receiptStep),
      ]),
    },
    failures: waits.map(({ failure }) => failure),
    isNoteworthy: cycle.every((call) => traffic.journal.isUnanswered(call)),
  }];
}

/**
 * Returns the calls between nodes that had no prompt reaction. A node that
 * answers later requests, but never the call, has ignored it instead.
 */
function heldCalls(traffic: Traffic): JournalMessage[] {
  return traffic.run.nodes.flatMap((node) => {
    const lastReply = traffic.journal.sentBy(node).findLast(mayBeReply);
    return traffic.deliveriesTo(node).filter((call) => {
      if (!traffic.isNode(call.from) || call.from === node) return false;
      const reply = traffic.replyTo(call);
      const isHeld = reply === undefined
        ? (lastReply?.sent ?? 0) <= call.ended
        : reply.sent >= call.ended + MIN_WAIT;
      return isHeld && isRequest(call) &&
        reactionsTo(traffic, call).length === 0;
    });
  });
}

/** Checks that a call is open, and that neither faults nor load explain it. */
function isStuck(
  traffic: Traffic,
  call: JournalMessage,
  time: number,
): boolean {
  const since = time - MIN_WAIT;
  return call.ended <= since && answeredAt(traffic, call) >= time &&
    !traffic.isDisturbed(call, time) &&
    !sentDuring(traffic.journal.sentBy(call.to), since, time).some((message) =>
      message.sent < time && traffic.isNode(message.to) && mayBeReply(message)
    );
}

/** Returns a cycle of calls that a depth-first search from a node reaches. */
function cycleFrom(
  node: string,
  callsOf: (node: string) => readonly JournalMessage[],
  path: readonly JournalMessage[] = [],
  visited: Set<string> = new Set(),
): readonly JournalMessage[] | undefined {
  const start = path.findIndex(({ from }) => from === node);
  if (start >= 0) return path.slice(start);
  if (visited.has(node)) return undefined;
  visited.add(node);
  // The latest call comes first, because earlier ones may have timed out.
  return callsOf(node).toSorted((a, b) => b.id - a.id).values()
    .map((call) => cycleFrom(call.to, callsOf, [...path, call], visited))
    .find((cycle) => cycle !== undefined);
}
