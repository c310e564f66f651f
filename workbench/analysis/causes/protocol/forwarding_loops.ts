/**
 * Finds a call that nodes passed around in a circle during a failed request.
 *
 * @module
 */
import { inHistoryOrder, list, say } from "@glomers/checkers/findings";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { distinctNodes, formatNodes } from "../node_lists.ts";
import { deliveredFact } from "../steps.ts";
import { type Bug, failureSteps, receiptStep, typeOf } from "./bug.ts";
import { deadlineOf, type FailedRequest } from "./failures.ts";
import { contentOf, isRequest, type Traffic } from "./traffic.ts";

/** The longest time between receiving a call and passing it on, in ms. */
const MAX_REACTION_TIME = 2;

/** Returns one bug for all failures that were followed by a loop. */
export function findForwardingLoops(
  traffic: Traffic,
  failures: readonly FailedRequest[],
): Bug[] {
  if (!traffic.journal.isComplete) return [];
  const loops = failures.flatMap((failure) => {
    const { request } = failure;
    // Correct nodes pass a request around while they disagree about the leader.
    if (
      !request.isDelivered || traffic.isDisturbed(request, deadlineOf(failure))
    ) return [];
    const calls = loopAfter(traffic, request);
    return calls === undefined ? [] : [{ failure, calls }];
  });
  if (loops.length === 0) return [];
  const [{ failure, calls }] = loops;
  const nodes = formatNodes(distinctNodes(calls.map(({ from }) => from)));
  const hops = calls.map(({ from, to }) => `from ${from} to ${to}`);
  return [{
    draft: {
      type: "forwarding-loop",
      headline: say`${nodes} passed the same ${
        typeOf(calls[0])
      } around in a circle`,
      cause: {
        type: "passed-on-again",
        text: say`It went ${
          list(hops)
        } again, and each node passed it on before replying. Check whether a node passes on a message that it has already seen.`,
        facts: calls.map((call) => deliveredFact(call)),
      },
      steps: inHistoryOrder([
        ...failureSteps(failure),
        ...calls.map(receiptStep),
      ]),
    },
    failures: loops.map(({ failure }) => failure),
    isNoteworthy: false,
  }];
}

/** Returns the calls to peers between the delivery of a request and its reply. */
function promptCalls(
  traffic: Traffic,
  request: JournalMessage,
): JournalMessage[] {
  const { to, id, ended } = request;
  const replyId = traffic.replyTo(request)?.id ?? Infinity;
  return sentDuring(
    traffic.journal.sentBy(to),
    ended,
    ended + MAX_REACTION_TIME,
  )
    .filter((call) => id < call.id && call.id < replyId)
    .filter((call) => call.to !== to && traffic.isNode(call.to))
    .filter((call) => call.isDelivered && call.isReadable && isRequest(call));
}

/**
 * Follows calls with equal content, depth first, until a node repeats its call
 * to a peer. Returns the calls from the original to the repetition.
 */
function loopAfter(
  traffic: Traffic,
  request: JournalMessage,
  path: readonly JournalMessage[] = [],
  visited: Set<JournalMessage> = new Set(),
): readonly JournalMessage[] | undefined {
  if (visited.has(request)) return undefined;
  visited.add(request);
  return promptCalls(traffic, request).values()
    .filter((call) =>
      path.length === 0 || contentOf(call) === contentOf(request)
    )
    .map((call) => {
      const start = path.findIndex(({ from, to }) =>
        from === call.from && to === call.to
      );
      return start >= 0
        ? [...path.slice(start), call]
        : loopAfter(traffic, call, [...path, call], visited);
    })
    .find((loop) => loop !== undefined);
}
