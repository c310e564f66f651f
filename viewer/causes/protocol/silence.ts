/**
 * Requests that were delivered and never answered, or whose answer could not be
 * matched with them.
 *
 * @module
 */
import { type Finding } from "../../../checkers/findings/finding.ts";
import {
  say,
  type Sentence,
  token,
} from "../../../checkers/findings/sentence.ts";
import { who } from "../../../checkers/history.ts";
import { isClient } from "../../run/recording.ts";
import { type Message, sentDuring } from "../journal_view.ts";
import {
  deliveredFact,
  deliveredStep,
  inOrder,
  outcomeStep,
  readFact,
  sentFact,
} from "../steps.ts";
import { Carriers } from "../values/carriers.ts";
import {
  type Bug,
  describeReply,
  failureSteps,
  largestFirst,
  nameOf,
  noReplyFact,
  receiptStep,
  sendingStep,
  times,
  typeOf,
} from "./bug.ts";
import { type FailureAt } from "./failures.ts";
import { carries, lostValueOf } from "./lost_value.ts";
import { contentOf, isRequest, type Traffic } from "./traffic.ts";

/** The time after a delivery in which a misaddressed reply is expected, in ms. */
const REPLY_TIME = 5000;
/** The number of times a request must be repeated to count as retried in vain. */
const MANY_ATTEMPTS = 5;

const ADVICE =
  say`Check that this type has a handler, and that the handler replies on every path.`;

/** Finds a bug for each type of request at which failed requests got stuck. */
export function findSilences(
  traffic: Traffic,
  silences: readonly FailureAt<"silent">[],
): Bug[] {
  const unanswered = silences
    .filter(({ root }) => traffic.isUnanswered(root.message));
  return largestFirst(unanswered, ({ root }) => root.message.type)
    .flatMap((failures) => {
      const [failure] = failures;
      const { message, lastReply } = failure.root;
      const slip = misaddressed(traffic, message);
      if (slip !== undefined) return [{ ...slip, failures }];
      // The finding about the aborted run already states this.
      if (failure.operation === undefined) return [];
      const bug = noReply(traffic, message);
      const isDirect = message === failure.request;
      const steps = inOrder([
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

const lastReplyStep = (reply: Message) =>
  deliveredStep(
    reply,
    say`${reply.to} received ${describeReply(reply)} from ${reply.from}.`,
  );

/** Finds the types of message between nodes that were never answered, to ill effect. */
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
    if (messages.some((message) => traffic.replyTo(message))) return [];
    if (!traffic.isUnanswered(first)) return [];
    const ignored = traffic.run.findings.values()
      .map((finding) => ignoredValue(traffic, messages, finding))
      .find((bug) => bug !== undefined);
    if (ignored !== undefined) return [ignored];
    if (!isRequest(first) || !isRetriedInVain(messages)) return [];
    return [misaddressed(traffic, first) ?? noReply(traffic, first)];
  });
}

/** Checks whether nodes kept sending the same requests to the same peers. */
function isRetriedInVain(messages: readonly Message[]): boolean {
  const distinct = new Set(
    messages.map((message) =>
      `${message.from} ${message.to} ${contentOf(message)}`
    ),
  );
  return messages.length >= MANY_ATTEMPTS * distinct.size;
}

/** Recognizes a lost value that every recipient of a type of message ignored. */
function ignoredValue(
  traffic: Traffic,
  messages: readonly Message[],
  finding: Finding,
): Bug | undefined {
  const { run } = traffic;
  const value = lostValueOf(run, finding);
  if (value === undefined) return undefined;
  if (run.faults.some(({ kind }) => kind === "kill")) return undefined;
  // If values spread, and only this type can have carried them, it has a handler.
  const isOnlyType = traffic.journal.serverMessages()
    .every(({ type }) => type === messages[0]?.type);
  if (isOnlyType && Carriers.of(run).keepsRemoteValues) return undefined;
  const lastReads = new Map(
    run.operations.filter(({ f, type }) => f === "read" && type === "ok")
      .map((read) => [read.node, read]),
  );
  const carriers = messages.filter((message) => carries(message, value));
  const misses = carriers.flatMap((message) => {
    const read = lastReads.get(message.to);
    const isMissed = read !== undefined && read.start > message.ended &&
      Array.isArray(read.result) && !read.result.includes(value);
    return isMissed ? [{ message, read }] : [];
  });
  const origins = new Set(carriers.map(({ from }) => from));
  const others = carriers.filter(({ to }) => !origins.has(to));
  if (misses.length === 0 || misses.length < others.length) return undefined;
  const [{ message, read }] = misses;
  const steps = [
    deliveredStep(
      message,
      say`${message.to} received ${token(value)} in ${
        typeOf(message)
      } from ${message.from}.`,
    ),
    outcomeStep(
      read,
      say`A read by ${who(read)} missed ${token(value)}.`,
      readFact("missed", read, value),
    ),
  ];
  return {
    draft: {
      type: "ignored-message",
      headline: say`${message.to} received ${token(value)} in ${
        typeOf(message)
      }, but its last read missed that value`,
      remarks: [
        say`${typeOf(message)} was delivered to peers ${
          times(messages.length)
        } and never answered. Check that this type has a handler, and that the handler stores what it receives.`,
      ],
      facts: [noReplyFact(message)],
      subject: token(value),
      steps,
    },
    failures: [],
    unhandled: messages,
    isNoteworthy: true,
  };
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

/** Finds a message that was meant as the reply to a request but is not one. */
function misaddressed(traffic: Traffic, request: Message): Bug | undefined {
  const { journal } = traffic;
  const { from, to, type, ended, body } = request;
  const soonAfter = (messages: readonly Message[]): Message[] =>
    sentDuring(messages, ended, ended + REPLY_TIME).filter((message) =>
      message.id > request.id && message.type === `${type}_ok` &&
      message.isReadable && journal.requestOf(message) === undefined
    );
  const hasItsId = (reply: Message): boolean =>
    reply.body.in_reply_to === body.msg_id;
  const slip = (called: string, reply: Message, problem: Sentence): Bug => ({
    draft: {
      type: "misaddressed-reply",
      called,
      headline: say`${to}'s reply to ${typeOf(request)} ${problem}`,
      remarks: [
        say`A reply goes to the request's \`src\`, with the request's \`msg_id\` as its \`in_reply_to\`.`,
      ],
      facts: [sentFact(reply)],
      steps: [
        receiptStep(request),
        ...called === "swapped" ? [] : [sendingStep(reply)],
      ],
      messages: [reply.id],
    },
    failures: [],
    isNoteworthy: true,
  });
  const swapped = soonAfter(journal.between(from, to)).find(hasItsId);
  if (swapped !== undefined && isClient(from)) {
    return slip("swapped", swapped, say`has \`src\` and \`dest\` swapped`);
  }
  const [unmatched] = soonAfter(journal.between(to, from));
  if (unmatched !== undefined) {
    const found = JSON.stringify(unmatched.body.in_reply_to);
    const problem = unmatched.isReply
      ? say`has ${found} as its \`in_reply_to\` instead of ${
        JSON.stringify(body.msg_id)
      }`
      : say`has no \`in_reply_to\``;
    return slip("in-reply-to", unmatched, problem);
  }
  const stray = soonAfter(journal.sentBy(to)).find(hasItsId);
  return stray &&
    slip(
      "wrong-dest",
      stray,
      say`has the \`dest\` "${stray.to}" instead of "${from}"`,
    );
}
