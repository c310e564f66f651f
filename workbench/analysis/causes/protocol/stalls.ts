/**
 * Detects nodes that hang while waiting for a reply, either because several
 * nodes are deadlocked or because a node blocks the loop that would read the
 * reply.
 *
 * @module
 */
import {
  and,
  counted,
  inHistoryOrder,
  list,
  say,
} from "@glomers/checkers/findings";
import { type Message, sentDuring } from "../journal_view.ts";
import { deliveredFact, sentFact } from "../steps.ts";
import { type Bug, receiptStep, sendingStep, typeOf } from "./bug.ts";
import { type FailureAt } from "./failures.ts";
import { REACTION_TIME } from "./reactions.ts";
import { isRequest, type Traffic } from "./traffic.ts";

/**
 * The minimum time that nodes must have waited for each other to count as
 * deadlocked, in ms.
 */
const MIN_DEADLOCK = 400;
/** The time after which a stall counts as permanent, in ms. */
const PERMANENT = 10_000;
/** The maximum number of unanswered requests to search for a cycle. */
const MAX_CANDIDATES = 20;

type Silence = FailureAt<"silent">;

/**
 * Finds the first deadlock and the first blocked node that explain unanswered
 * requests.
 */
export function findStalls(
  traffic: Traffic,
  silences: readonly Silence[],
): Bug[] {
  const candidates = silences.slice(0, MAX_CANDIDATES);
  return [
    candidates.values().map((silence) => deadlock(traffic, silence, silences))
      .find((bug) => bug !== undefined),
    candidates.values().map((silence) => blocked(traffic, silence, silences))
      .find((bug) => bug !== undefined),
  ].filter((bug) => bug !== undefined);
}

/**
 * Returns the requests that the recipient of a message received after that
 * message.
 */
const requestsAfter = (traffic: Traffic, message: Message): Message[] =>
  traffic.deliveriesTo(message.to)
    .filter((later) => later.ended > message.ended && isRequest(later));

/**
 * Checks that a request is unanswered because its recipient is stalled, and not
 * because its handler never replies. This is the case if requests of that type
 * are normally answered promptly, or if the recipient stopped answering all
 * requests. If a fault occurred around the same time, the stall must also be
 * permanent.
 */
function isHeldUp(traffic: Traffic, request: Message): boolean {
  const later = requestsAfter(traffic, request);
  if (traffic.answersTo(request.type).isEverPrompt) {
    return !traffic.isDisturbed(request) ||
      later.every((message) =>
          message.type !== request.type || traffic.isUnanswered(message)
        ) && traffic.run.duration - request.ended >= PERMANENT;
  }
  return later.some(({ type }) => type !== request.type) &&
    [request, ...later].every((message) => traffic.isUnanswered(message));
}

/**
 * Finds a cycle of waiting nodes that the recipient of a request belongs to.
 */
function findCycle(
  traffic: Traffic,
  { message, deadline }: Silence["root"],
): Message[] | undefined {
  const isWaiting = (request: Message): boolean =>
    traffic.isNode(request.to) && isRequest(request) && request.isDelivered &&
    request.ended <= deadline - MIN_DEADLOCK &&
    (traffic.isUnanswered(request) ||
      (traffic.replyTo(request)?.sent ?? -Infinity) >=
        deadline - MIN_DEADLOCK / 2) &&
    !wasDown(traffic, request, deadline) &&
    !lostExchange(traffic, request.to, deadline) && isHeldUp(traffic, request);
  const visited = new Set<string>();
  const extend = (
    path: readonly Message[],
    last: Message,
  ): Message[] | undefined => {
    const start = path.findIndex(({ from }) => from === last.to);
    if (start >= 0) return path.slice(start);
    if (visited.has(last.to)) return undefined;
    visited.add(last.to);
    // A request can block this node only if the node sent it before, or shortly
    // after, receiving the previous request in the cycle.
    const earlier = sentDuring(
      traffic.journal.sentBy(last.to),
      0,
      path.length === 0 ? deadline - MIN_DEADLOCK : last.ended + REACTION_TIME,
    );
    return earlier.slice(-MAX_CANDIDATES).filter(isWaiting).values()
      .map((next) => extend([...path, next], next))
      .find((cycle) => cycle !== undefined);
  };
  return extend([], message);
}

/**
 * Checks whether a node may be waiting because a request or its reply was
 * dropped.
 */
function lostExchange(
  traffic: Traffic,
  node: string,
  deadline: number,
): boolean {
  return sentDuring(traffic.journal.sentBy(node), 0, deadline).some((message) =>
    isRequest(message) &&
    (message.isDropped || traffic.replyTo(message)?.isDropped)
  );
}

function wasDown(
  { run }: Traffic,
  request: Message,
  deadline: number,
): boolean {
  return run.faults.some(({ kind, nodes, start, end = Infinity }) =>
    (kind === "kill" || kind === "pause") && start <= deadline &&
    end >= request.sent &&
    (nodes.includes(request.from) || nodes.includes(request.to))
  );
}

function deadlock(
  traffic: Traffic,
  { root }: Silence,
  silences: readonly Silence[],
): Bug | undefined {
  const cycle = findCycle(traffic, root);
  if (cycle === undefined) return undefined;
  const nodes = cycle.map(({ from }) => from);
  const waits = cycle.map((request) =>
    say`${request.from} waited for ${request.to} to answer ${typeOf(request)}`
  );
  const subject = nodes.length === 1
    ? say`${nodes[0]} waited for a reply from itself`
    : say`${list(nodes.toSorted())} waited for each other`;
  return {
    draft: {
      type: "deadlock",
      headline: say`Deadlock: ${subject}`,
      cause: {
        type: "circular-wait",
        text: say`${and(waits)}.`,
        facts: cycle.flatMap((
          request,
        ) => [sentFact(request), deliveredFact(request)]),
      },
      remarks: [
        say`Check whether a handler holds a lock, or blocks the loop that reads messages, while it waits.`,
      ],
      steps: inHistoryOrder(cycle.map(receiptStep)),
    },
    // Nodes that wait for a deadlocked node are stuck too.
    failures: silences.filter(({ root }) =>
      root.deadline >= cycle[0].sent &&
      (nodes.includes(root.message.to) ||
        findCycle(traffic, root) !== undefined)
    ),
    unhandled: cycle,
    isNoteworthy: true,
  };
}

/**
 * Detects a node that sent a request, received the reply, and never sent
 * another message.
 */
function blocked(
  traffic: Traffic,
  { root: { message, lastReply } }: Silence,
  silences: readonly Silence[],
): Bug | undefined {
  const node = message.to;
  const request = lastReply && traffic.journal.requestOf(lastReply);
  if (lastReply === undefined || request === undefined) return undefined;
  const ignored = requestsAfter(traffic, lastReply);
  const lastSent = traffic.journal.sentBy(node).at(-1)?.sent ?? Infinity;
  const isBlocked = ignored.length > 0 && lastSent <= lastReply.ended &&
    !wasDown(traffic, message, Infinity);
  if (!isBlocked) return undefined;
  return {
    draft: {
      type: "blocked",
      headline: say`${node} hung after it sent ${
        typeOf(request)
      } to ${request.to}, although the reply was delivered`,
      cause: {
        type: "blocked-loop",
        text: say`From then on, ${node} received ${
          counted(ignored.length, "more request")
        } and never sent another message.`,
        facts: [
          { kind: "never-sent", from: [node], after: lastReply.ended },
          deliveredFact(ignored[0]),
        ],
      },
      remarks: [
        say`Check for a deadlock: a handler that waits must not block the loop that reads replies, or hold a lock that this loop needs.`,
      ],
      steps: inHistoryOrder([
        receiptStep(message),
        sendingStep(request),
        receiptStep(lastReply),
      ]),
    },
    failures: silences.filter(({ root }) =>
      root.message.ended >= message.ended
    ),
    unhandled: ignored,
    isNoteworthy: true,
  };
}
