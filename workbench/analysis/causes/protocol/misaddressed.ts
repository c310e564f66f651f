/**
 * Finds replies that cannot be matched with their requests because `src`,
 * `dest` or `in_reply_to` is wrong.
 *
 * @module
 */
import { say, type Sentence } from "@glomers/checkers/findings";
import { isClient } from "@glomers/checkers/history";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { sentFact } from "../steps.ts";
import { type Bug, receiptStep, sendingStep, typeOf } from "./bug.ts";
import { type Traffic } from "./traffic.ts";
import { stringifyJson } from "@glomers/common";

/**
 * Finds a message that was meant as the reply to a request but cannot be
 * matched with it, for example because its `in_reply_to` is wrong.
 *
 * @param deadline the time at which the client stopped waiting
 */
export function misaddressed(
  traffic: Traffic,
  request: JournalMessage,
  deadline: number,
): Bug | undefined {
  const { journal } = traffic;
  const { from, to, type, ended, body } = request;
  // A reply to a truncated request cannot be matched either.
  if (journal.between(from, to).some(({ isReadable }) => !isReadable)) {
    return undefined;
  }
  const candidates = (messages: readonly JournalMessage[]): JournalMessage[] =>
    sentDuring(messages, ended, deadline).filter((message) =>
      message.id > request.id && message.type === `${type}_ok` &&
      message.isReadable && journal.requestOf(message) === undefined
    );
  const hasItsId = (reply: JournalMessage): boolean =>
    reply.body.in_reply_to === body.msg_id;
  const slip = (
    called: string,
    reply: JournalMessage,
    problem: Sentence,
  ): Bug => ({
    draft: {
      type: "misaddressed-reply",
      called,
      headline: say`${to}'s reply to ${typeOf(request)} ${problem}`,
      remarks: [
        say`A reply goes to the request's \`src\`, with the request's \`msg_id\` as its \`in_reply_to\`. If you reply through a node library, it sets both.`,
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
  const swapped = candidates(journal.between(from, to)).find(hasItsId);
  if (swapped !== undefined && isClient(from)) {
    return slip("swapped", swapped, say`has \`src\` and \`dest\` swapped`);
  }
  const [unmatched] = candidates(journal.between(to, from));
  if (unmatched !== undefined) {
    const found = stringifyJson(unmatched.body.in_reply_to);
    const problem = unmatched.isReply
      ? say`has ${found} as its \`in_reply_to\`, which matches no request`
      : say`has no \`in_reply_to\``;
    return slip("in-reply-to", unmatched, problem);
  }
  const stray = candidates(journal.sentBy(to)).find(hasItsId);
  return stray &&
    slip(
      "wrong-dest",
      stray,
      say`has the \`dest\` "${stray.to}" instead of "${from}"`,
    );
}
