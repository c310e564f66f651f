/**
 * Identifies a mistake in a node's handlers by replaying its requests against
 * models of common mistakes. A mistake is reported only if its model reproduces
 * every reply of the node.
 *
 * @module
 */
import { type Cause, say } from "@glomers/checkers/findings";
import { ErrorCode } from "@glomers/maelstrom/basics";
import { ROUNDING, type RunDocument } from "../../run/document.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { sentFact } from "../steps.ts";
import {
  type Answer,
  CORRECT,
  MISTAKES,
  type Model,
  type Values,
} from "./mistakes.ts";

interface Exchange {
  readonly type: keyof Model;
  readonly request: Message;
  readonly reply: Message;
}

/**
 * The minimum number of replies that a model must reproduce to rule out a
 * coincidence.
 */
const MIN_REPLIES = 10;

/**
 * Returns the mistake in a node's handlers that explains an incorrect reply
 * about `key` that was sent at or before the time `end`.
 */
export function handlerMistake(
  run: RunDocument,
  node: string,
  key: unknown,
  end: number,
): Cause | undefined {
  const exchanges = exchangesOf(JournalView.of(run), node);
  if (exchanges.length < MIN_REPLIES) return undefined;
  const example = mismatches(CORRECT, exchanges).find(({ request, reply }) =>
    request.body.key === key && reply.sent <= end + ROUNDING
  );
  if (example === undefined) return undefined;
  const [match, ...others] = MISTAKES.filter(({ handlers }) =>
    mismatches({ ...CORRECT, ...handlers }, exchanges).next().done
  );
  if (match === undefined || others.some(({ type }) => type !== match.type)) {
    return undefined;
  }
  return {
    type: match.type,
    text:
      say`${node} ${match.behavior}. A replay with this mistake reproduces all ${exchanges.length} of its replies.`,
    facts: [sentFact(example.request), sentFact(example.reply)],
  };
}

/** Returns the requests that a node answered, in the order of its replies. */
function exchangesOf(journal: JournalView, node: string): Exchange[] {
  if (!journal.isComplete) return [];
  return journal.sentBy(node).flatMap((reply): Exchange[] => {
    const request = journal.requestOf(reply);
    if (request === undefined) return [];
    const { type } = request;
    const isKnown = type === "read" || type === "write" || type === "cas";
    return isKnown ? [{ type, request, reply }] : [];
  });
}

/**
 * Yields the exchanges in which a model replies differently than the node did.
 */
function* mismatches(
  model: Model,
  exchanges: readonly Exchange[],
): Generator<Exchange> {
  const values: Values = new Map();
  for (const exchange of exchanges) {
    const { type, request, reply } = exchange;
    const isCasOfMissingKey = type === "cas" && !values.has(request.body.key);
    const expected = model[type](values, request.body);
    const actual = answerIn(exchange);
    // Error 22 is also acceptable for a `cas` of a missing key, because that
    // key's value does not equal `from` either.
    const isEquivalent = isCasOfMissingKey && expected.code !== undefined &&
      reply.body.code === ErrorCode.preconditionFailed;
    const isEqual = expected.code === actual.code &&
      expected.value === actual.value;
    if (!isEqual && !isEquivalent) yield exchange;
  }
}

function answerIn({ type, reply }: Exchange): Answer {
  const { code, value = null } = reply.body;
  if (reply.type === "error") return { code };
  if (type !== "read") return {};
  return value === null ? { code: ErrorCode.keyDoesNotExist } : { value };
}
