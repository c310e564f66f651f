/**
 * Finds requests that were delivered but never answered.
 *
 * @module
 */
import {
  inHistoryOrder,
  say,
  type Step,
  times,
} from "@glomers/checkers/findings";
import { type Message } from "../journal_view.ts";
import { deliveredFact, deliveredStep } from "../steps.ts";
import {
  type Bug,
  describeReply,
  failureSteps,
  largestFirst,
  nameOf,
  noReplyFact,
  receiptStep,
  typeOf,
} from "./bug.ts";
import { type FailureAt } from "./failures.ts";
import { ignoredValue } from "./ignored_value.ts";
import { misaddressed } from "./misaddressed.ts";
import { contentOf, isRequest, type Traffic } from "./traffic.ts";

/**
 * The minimum number of unanswered attempts needed to conclude that the
 * recipient ignores a request.
 */
const MANY_ATTEMPTS = 5;

const ADVICE =
  say`Check that this message type has a handler, and that the handler replies on every code path.`;

/**
 * Returns one bug for each type of request that went unanswered and thereby
 * made client requests fail.
 */
export function findSilences(
  traffic: Traffic,
  silences: readonly FailureAt<"silent">[],
): Bug[] {
  const unanswered = silences
    .filter(({ root }) => isNeglected(traffic, root.message));
  return largestFirst(unanswered, ({ root }) => root.message.type)
    .flatMap((failures) => {
      const [failure] = failures;
      const { message, lastReply } = failure.root;
      const slip = misaddressed(traffic, message);
      if (slip !== undefined) return [{ ...slip, failures }];
      // A setup request such as `init` aborts the run if it is not answered,
      // and another finding already reports that.
      if (failure.operation === undefined) return [];
      const bug = noReply(traffic, message);
      const isDirect = message === failure.request;
      const steps = inHistoryOrder([
        ...failureSteps(failure),
        ...isDirect ? [] : [receiptStep(message)],
        ...lastReply === undefined ? [] : [lastReplyStep(lastReply)],
      ]);
      const origin =
        say`The request came from ${message.from} during a client's ${
          typeOf(failure.request)
        }, which did not succeed.`;
      const remarks = [isDirect ? ADVICE : say`${origin} ${ADVICE}`];
      return [{ ...bug, draft: { ...bug.draft, steps, remarks }, failures }];
    });
}

/**
 * Checks that a request has no reply and that no fault explains the missing
 * reply.
 */
function isNeglected(traffic: Traffic, request: Message): boolean {
  return traffic.isUnanswered(request) &&
    !(traffic.answersTo(request.type).isEverAnswered &&
      traffic.isDisturbed(request));
}

const lastReplyStep = (reply: Message): Step =>
  deliveredStep(
    reply,
    say`${reply.to} received ${describeReply(reply)} from ${reply.from}.`,
  );

/**
 * Finds types of message between nodes that went unanswered and led to a lost
 * value or to repeated retries.
 */
export function findIgnoredTypes(
  traffic: Traffic,
  except: ReadonlySet<string>,
): Bug[] {
  const delivered = traffic.peerMessages()
    .filter((message) => message.isDelivered && !message.isReply);
  return largestFirst(delivered, ({ type }) => type).flatMap((messages) => {
    const [first] = messages;
    if (except.has(first.type)) return [];
    if (first.type.endsWith("_ok") || first.type === "error") return [];
    if (messages.some((message) => traffic.replyTo(message))) {
      return neglectedRetries(traffic, messages);
    }
    if (!isRequest(first) || !traffic.isUnanswered(first)) return [];
    const ignored = traffic.run.findings.values()
      .map((finding) => ignoredValue(traffic, messages, finding))
      .find((bug) => bug !== undefined);
    if (ignored !== undefined) return [ignored];
    if (!isRetriedWithoutSuccess(messages)) return [];
    return [misaddressed(traffic, first) ?? noReply(traffic, first)];
  });
}

/**
 * Finds a request that a handler ignores no matter how often it is repeated.
 */
function neglectedRetries(
  traffic: Traffic,
  messages: readonly Message[],
): Bug[] {
  const neglected = messages
    .filter((message) => isRequest(message) && isNeglected(traffic, message));
  const [attempts = []] = largestFirst(neglected, attemptKey);
  if (attempts.length < MANY_ATTEMPTS) return [];
  const bug = noReply(traffic, attempts[0]);
  const repeats = say`One request was repeated at least ${
    times(attempts.length - 1)
  }.`;
  return [{
    ...bug,
    draft: { ...bug.draft, remarks: [say`${repeats} ${ADVICE}`] },
    isNoteworthy: true,
  }];
}

/** Returns a key that a request shares with its retries. */
const attemptKey = (message: Message): string =>
  `${message.from} ${message.to} ${contentOf(message)}`;

/** Checks whether nodes kept sending the same requests to the same peers. */
function isRetriedWithoutSuccess(messages: readonly Message[]): boolean {
  const distinct = new Set(messages.map(attemptKey));
  return messages.length >= MANY_ATTEMPTS * distinct.size;
}

function noReply(traffic: Traffic, request: Message): Bug {
  const { delivered, isEverAnswered } = traffic.answersTo(request.type);
  const unanswered = isEverAnswered
    ? delivered.filter((message) => traffic.isUnanswered(message))
    : delivered;
  const outcome = isEverAnswered
    ? `, and ${unanswered.length} of these got no reply`
    : " and never answered";
  return {
    draft: {
      type: "no-reply",
      headline: say`${request.to} never replied to ${typeOf(request)} from ${
        nameOf(request.from)
      }`,
      cause: {
        type: "no-answer",
        text: say`${typeOf(request)} was delivered ${
          times(delivered.length)
        }${outcome}.`,
        facts: [deliveredFact(request), noReplyFact(request)],
      },
      remarks: [ADVICE],
      steps: [receiptStep(request)],
    },
    failures: [],
    isNoteworthy: !isEverAnswered,
  };
}
