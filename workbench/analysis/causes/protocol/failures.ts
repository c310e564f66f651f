/**
 * Traces each failed client request through the chain of requests that it
 * triggered, to find the message at which the chain broke.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { ErrorCode } from "@glomers/maelstrom/basics";
import { type Fault, type Operation, ROUNDING } from "../../run/document.ts";
import { droppedBy } from "../drops.ts";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { reactionsTo } from "./reactions.ts";
import { contentOf, isRequest, type Traffic } from "./traffic.ts";

/**
 * The root cause of a failure: the point at which a chain of requests broke.
 */
export type Root =
  /** The network dropped a request or a reply. */
  | { readonly kind: "dropped"; readonly message: JournalMessage }
  /** The recipient of a message was killed or paused. */
  | {
    readonly kind: "down";
    readonly message: JournalMessage;
    readonly fault: Fault;
  }
  /**
   * The recipient of a request answered with an error that it generated rather
   * than forwarded.
   */
  | {
    readonly kind: "error";
    readonly message: JournalMessage;
    readonly reply: JournalMessage;
  }
  /** The recipient of a request had not answered by the deadline. */
  | {
    readonly kind: "silent";
    readonly message: JournalMessage;
    /** The last reply that the recipient got while it handled the request. */
    readonly lastReply?: JournalMessage;
  }
  /** The journal does not show a reason. */
  | { readonly kind: "unknown"; readonly message: JournalMessage };

/** A client's request that did not succeed. */
export interface FailedRequest<R extends Root = Root> {
  readonly request: JournalMessage;
  /**
   * The client operation that the request belongs to. It is undefined for setup
   * requests such as `init`.
   */
  readonly operation?: Operation;
  readonly root: R;
}

/** Returns the time at which the client stopped waiting for a request. */
export const deadlineOf = ({ operation }: FailedRequest): number =>
  operation?.end ?? Infinity;

/** A failure whose root cause is of kind `K`. */
export type FailureAt<K extends Root["kind"]> = FailedRequest<
  Extract<Root, { kind: K }>
>;

/** The maximum number of failed operations to trace. */
const MAX_FAILURES = 2000;
/** The maximum number of outgoing requests to follow for one handler call. */
const MAX_REQUESTS = 100;
/** The maximum length of a chain of requests to follow. */
const MAX_DEPTH = 12;

/**
 * The kinds of root cause in order of priority. If parallel requests failed for
 * different reasons, the first kind in this list is reported.
 */
const PREFERENCE: readonly Root["kind"][] = [
  "silent",
  "error",
  "dropped",
  "down",
  "unknown",
];

/** Returns the failures whose root cause is of the given kind. */
export const failuresAt = <K extends Root["kind"]>(
  failures: readonly FailedRequest[],
  kind: K,
): FailureAt<K>[] =>
  failures.filter((failure): failure is FailureAt<K> =>
    failure.root.kind === kind
  );

/** Moves the preferred failures to the front, where examples are taken from. */
export const preferring = <T extends FailedRequest>(
  preferred: ReadonlySet<FailedRequest>,
  failures: readonly T[],
): T[] =>
  failures.toSorted((a, b) =>
    Number(preferred.has(b)) - Number(preferred.has(a))
  );

/** Traces the client requests of a run that did not succeed. */
export function traceFailures(traffic: Traffic): FailedRequest[] {
  const { run, journal } = traffic;
  if (run.operations.length === 0) {
    return journal.messages
      .filter((message) => isClient(message.from) && isRequest(message))
      .filter((request) =>
        (traffic.replyTo(request)?.type ?? "error") === "error"
      )
      .map((request) => ({
        request,
        root: rootOf(traffic, request, Infinity),
      }));
  }
  return run.operations
    .filter(({ type }) => type === "fail" || type === "info")
    .slice(0, MAX_FAILURES)
    .flatMap((operation) => {
      const first = journal.clientRequest(operation);
      const { start, end = Infinity } = operation;
      if (first === undefined) return [];
      // An operation may consist of several requests. In that case, the last
      // request is the one that failed.
      const request =
        sentDuring(journal.between(first.from, first.to), start, end)
          .findLast(({ sent }) => sent < end - ROUNDING) ?? first;
      return [{ request, operation, root: rootOf(traffic, request, end) }];
    });
}

/** Finds the reason why a request had no successful reply by a deadline. */
export function rootOf(
  traffic: Traffic,
  request: JournalMessage,
  deadline: number,
  depth: number = 0,
): Root {
  const unknown: Root = { kind: "unknown", message: request };
  if (depth > MAX_DEPTH) return unknown;
  const reply = traffic.replyTo(request);
  const forward = traffic.journal.forwardOf(request);
  if (forward && forward.sent <= deadline && reply?.from !== request.to) {
    return rootOf(traffic, forward, deadline, depth + 1);
  }
  if (reply !== undefined && reply.sent <= deadline + ROUNDING) {
    return undelivered(traffic, reply, deadline) ??
      (reply.type === "error"
        ? rootOfError(traffic, request, reply, depth)
        : unknown);
  }
  const transit = undelivered(traffic, request, deadline);
  if (transit !== undefined) return transit;
  if (!traffic.isNode(request.to) || !traffic.journal.isComplete) {
    return unknown;
  }
  const { pending, replies } = requestsFor(traffic, request, deadline);
  return preferredRoot(traffic, pending, deadline, depth) ??
    downDuring(traffic, request, request.sent, deadline) ??
    { kind: "silent", message: request, lastReply: replies.at(-1) };
}

/** Finds the reason why a message had not been delivered by a deadline. */
function undelivered(
  traffic: Traffic,
  message: JournalMessage,
  deadline: number,
): Root | undefined {
  const isInTime = message.ended <= deadline + ROUNDING;
  if (message.isDelivered && isInTime) return undefined;
  if (isInTime && droppedBy(traffic.run, message) !== undefined) {
    return { kind: "dropped", message };
  }
  const until = isInTime ? message.ended : deadline;
  return downDuring(traffic, message, message.sent, until) ??
    { kind: "unknown", message };
}

/** Finds a kill or pause of a message's recipient in an interval. */
function downDuring(
  { run }: Traffic,
  message: JournalMessage,
  from: number,
  to: number,
): Root | undefined {
  const fault = run.faults.find(({ kind, nodes, start, end = Infinity }) =>
    (kind === "kill" || kind === "pause") && nodes.includes(message.to) &&
    start <= to && end > from
  );
  return fault && { kind: "down", message, fault };
}

/**
 * Determines whether a node generated an error itself or returned it because
 * another request failed.
 */
function rootOfError(
  traffic: Traffic,
  request: JournalMessage,
  reply: JournalMessage,
  depth: number,
): Root {
  const own: Root = { kind: "error", message: request, reply };
  if (reply.from !== request.to) return { kind: "unknown", message: request };
  if (!traffic.isNode(request.to)) return own;
  const { pending, replies } = requestsFor(traffic, request, reply.sent);
  const source = replies.findLast((earlier) => isPassedOn(earlier, reply));
  const sourceRequest = source && traffic.journal.requestOf(source);
  if (sourceRequest !== undefined) {
    return rootOf(traffic, sourceRequest, reply.sent, depth + 1);
  }
  const awaited = pending.filter(({ sent }) => sent < reply.sent);
  const below = preferredRoot(traffic, awaited, reply.sent, depth);
  // A request that was merely in progress does not account for the error.
  const isInProgress = below?.kind === "unknown" ||
    below?.kind === "silent" && !traffic.journal.isUnanswered(below.message);
  return below === undefined || isInProgress ? own : below;
}

/**
 * Checks whether an error reply repeats the code or the text of an earlier one.
 */
function isPassedOn(earlier: JournalMessage, reply: JournalMessage): boolean {
  if (earlier.type !== "error" || !earlier.isReadable) return false;
  const { code, text } = earlier.body;
  return code === reply.body.code ||
    reply.body.code === ErrorCode.crash && typeof text === "string" &&
      text !== "" && `${reply.body.text}`.includes(text);
}

/**
 * Traces the first pending request to each recipient and returns the root cause
 * that ranks highest in `PREFERENCE`.
 */
function preferredRoot(
  traffic: Traffic,
  pending: readonly JournalMessage[],
  deadline: number,
  depth: number,
): Root | undefined {
  const rank = ({ kind }: Root): number => PREFERENCE.indexOf(kind);
  return [...Map.groupBy(pending, ({ to }) => to).values()]
    .map(([request]) => rootOf(traffic, request, deadline, depth + 1))
    .toSorted((a, b) => rank(a) - rank(b))[0];
}

/** The requests that a node sent while it handled a request. */
interface Work {
  /** The requests that had no reply by the deadline, not even after a retry. */
  readonly pending: readonly JournalMessage[];
  /** The replies to the other requests. */
  readonly replies: readonly JournalMessage[];
}

function requestsFor(
  traffic: Traffic,
  request: JournalMessage,
  deadline: number,
): Work {
  const pending: JournalMessage[] = [];
  const replies: JournalMessage[] = [];
  const queue = [...reactionsTo(traffic, request)];
  for (const child of queue.values().take(MAX_REQUESTS)) {
    if (child.sent > deadline) continue;
    const reply = deliveredReply(traffic, child, deadline);
    if (reply === undefined) pending.push(child);
    else {
      replies.push(reply);
      queue.push(...reactionsTo(traffic, reply));
    }
  }
  return { pending, replies };
}

/** Returns the first reply to a request or its retries that arrived in time. */
function deliveredReply(
  traffic: Traffic,
  request: JournalMessage,
  deadline: number,
): JournalMessage | undefined {
  const arrived = (attempt: JournalMessage): JournalMessage | undefined => {
    const reply = traffic.replyTo(attempt);
    return reply?.isDelivered && reply.ended <= deadline ? reply : undefined;
  };
  const direct = arrived(request);
  if (direct !== undefined) return direct;
  const { from, to, sent, type } = request;
  const content = contentOf(request);
  return sentDuring(traffic.journal.between(from, to), sent, deadline).values()
    .filter((retry) => retry.type === type && contentOf(retry) === content)
    .map(arrived)
    .find((reply) => reply !== undefined);
}
