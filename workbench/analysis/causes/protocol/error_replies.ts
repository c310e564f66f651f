/**
 * Finds error replies that indicate a bug: a missing handler, a malformed
 * request, a crash, or a service's error that was followed by an error to a client.
 *
 * @module
 */
import { inHistoryOrder, say } from "@glomers/checkers/findings";
import { times } from "@glomers/common";
import { ErrorCode } from "@glomers/maelstrom/basics";
import { type JournalMessage } from "../journal_view.ts";
import { sentFact } from "../steps.ts";
import {
  type Bug,
  describeReply,
  failureSteps,
  largestFirst,
  receiptStep,
  sendingStep,
  typeOf,
} from "./bug.ts";
import { type FailureAt, rootOf } from "./failures.ts";
import { type Traffic } from "./traffic.ts";

/** A request and the error with which its recipient answered. */
export interface Rejection {
  readonly request: JournalMessage;
  readonly reply: JournalMessage;
}

/** The error codes that indicate a bug. */
const BUG_CODES: ReadonlySet<unknown> = new Set([
  ErrorCode.notSupported,
  ErrorCode.malformedRequest,
  ErrorCode.crash,
]);

/**
 * Returns the error replies whose code is in `BUG_CODES`, except errors that a
 * node merely forwarded.
 */
export function findRejections(traffic: Traffic): Rejection[] {
  return traffic.journal.messages.flatMap((reply) => {
    if (reply.type !== "error" || !BUG_CODES.has(reply.body.code)) return [];
    const request = traffic.journal.requestOf(reply);
    if (!request?.isReadable || request.isReply) return [];
    const root = rootOf(traffic, request, Infinity);
    return root.kind === "error" && root.reply === reply
      ? [{ request, reply }]
      : [];
  });
}

/**
 * Returns the failed client requests that can be traced to one of the given
 * rejections.
 */
export function failuresDueTo(
  rejections: readonly Rejection[],
  failures: readonly FailureAt<"error">[],
): FailureAt<"error">[] {
  const replies = new Set(rejections.map(({ reply }) => reply));
  return failures.filter(({ root }) => replies.has(root.reply));
}

/** Builds a bug for each combination of a request's type and an error code. */
export function rejectionBugs(
  traffic: Traffic,
  rejections: readonly Rejection[],
  failures: readonly FailureAt<"error">[],
): Bug[] {
  const keyOf = ({ request, reply }: Rejection) =>
    `${request.type} ${reply.body.code}`;
  return largestFirst(rejections, keyOf).map((group) => {
    const affected = failuresDueTo(group, failures);
    const { request, reply } = group.find(({ reply }) =>
      reply === affected.at(0)?.root.reply
    ) ?? group[0];
    const { code } = reply.body;
    const isUnhandled = code === ErrorCode.notSupported &&
      traffic.isNode(request.to);
    const answer = say`answered ${typeOf(request)} with ${
      describeReply(reply)
    }`;
    const frequency = group.length === 1
      ? ""
      : ` This happened ${traffic.journal.isComplete ? "" : "at least "}${
        times(group.length)
      }.`;
    return {
      draft: {
        type: isUnhandled ? "no-handler" : "error-reply",
        headline: isUnhandled
          ? say`${request.to} does not support ${typeOf(request)}`
          : say`${request.to} ${answer}`,
        ...isUnhandled && {
          cause: {
            type: "not-understood",
            text: say`It ${answer}.${frequency}`,
            facts: [sentFact(reply, { replyTo: request.id })],
          },
        },
        facts: [sentFact(reply, { replyTo: request.id })],
        steps: [receiptStep(request)],
      },
      failures: affected,
      unhandled: group.map(({ request }) => request),
      // Correct nodes also use error 13 when they cannot know an outcome.
      isNoteworthy: code !== ErrorCode.crash,
    };
  });
}

/** The errors with which a key-value service refuses a request. */
const REFUSALS: ReadonlySet<unknown> = new Set([
  ErrorCode.keyDoesNotExist,
  ErrorCode.preconditionFailed,
]);

/** Finds the errors of services to which failed requests can be traced. */
export function findServiceErrors(
  traffic: Traffic,
  failures: readonly FailureAt<"error">[],
): Bug[] {
  // The lin-kv workload tests a key-value store, so its clients expect these
  // errors.
  if (traffic.run.workload === "lin-kv") return [];
  const refused = failures.filter(({ root: { reply } }) =>
    !traffic.isNode(reply.from) && REFUSALS.has(reply.body.code)
  );
  return largestFirst(refused, ({ root }) => root.reply.body.code).map(
    (group) => {
      const [failure] = group;
      const { message, reply } = failure.root;
      const answer = traffic.replyTo(failure.request);
      return {
        draft: {
          type: "service-error",
          headline: say`${reply.from} answered ${
            typeOf(message)
          } from ${message.from} with ${describeReply(reply)}`,
          ...answer?.type === "error" && {
            cause: {
              type: "unhandled-error",
              text: say`${answer.from} then answered its client's ${
                typeOf(failure.request)
              } with an error.`,
              facts: [sentFact(answer, { replyTo: failure.request.id })],
            },
          },
          facts: [sentFact(reply, { replyTo: message.id })],
          steps: inHistoryOrder(
            failureSteps(failure).toSpliced(1, 0, sendingStep(message)),
          ),
        },
        failures: group,
        isNoteworthy: true,
      };
    },
  );
}
