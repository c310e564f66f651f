/**
 * Finds handlers that replied to a client before their own calls returned.
 *
 * @module
 */
import { type Finding, inHistoryOrder, say } from "@glomers/checkers/findings";
import { type Operation } from "../../run/document.ts";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { deliveredFact, operationsOf, sentFact } from "../steps.ts";
import { receiptStep, sendingStep, typeOf } from "./bug.ts";
import { reactionsTo } from "./reactions.ts";
import { type Traffic } from "./traffic.ts";

/** The types of request that only ask for data. */
const QUERIES: ReadonlySet<string> = new Set([
  "read",
  "poll",
  "list_committed_offsets",
]);

/** Adds an early reply to one of its requests to a finding without a cause. */
export function explainByEarlyReply(
  traffic: Traffic,
  finding: Finding,
): Finding {
  const { run, journal } = traffic;
  if (finding.cause !== undefined || !journal.isComplete) return finding;
  const operations = operationsOf(run, finding);
  const lastStart = operations
    .reduce((time, { start }) => Math.max(time, start), 0);
  // This finding is about all later polls, so it lists none of them.
  const requests = finding.type === "unseen"
    ? run.operations.filter(({ f, start }) => f === "poll" && start > lastStart)
      .flatMap((poll) => requestsOf(traffic, poll))
      .filter(({ body }) => `${finding.key}` in Object(body.offsets))
    : operations.flatMap((operation) => requestsOf(traffic, operation));
  for (const request of requests.toReversed()) {
    const reply = traffic.replyTo(request);
    if (reply?.from !== request.to || reply.type === "error") continue;
    const calls = reactionsTo(traffic, request);
    const responses = calls.flatMap((call) => journal.repliesTo(call));
    const isEarly = responses.length > 0 &&
      responses.every(({ id, ended }) => id > reply.id || ended > reply.sent);
    // Correct nodes pass updates on in the background. An update counts only if
    // its store had not answered when a later operation of the finding began.
    const isRelevant = QUERIES.has(request.type) ||
      reply.sent < lastStart &&
        responses.every(({ from, sent }) =>
          !traffic.isNode(from) && sent > lastStart
        );
    if (!isEarly || !isRelevant) continue;
    const [call] = calls;
    if (!isOnlyTrigger(traffic, request, call)) continue;
    return {
      ...finding,
      cause: {
        type: "early-reply",
        text: say`When ${request.to} received ${typeOf(request)}, it sent ${
          typeOf(call)
        } to ${call.to}, but it replied to its client before that call returned. Check that the handler waits for its calls.`,
        facts: [
          deliveredFact(request),
          sentFact(call),
          sentFact(reply, { replyTo: request.id }),
        ],
      },
      steps: inHistoryOrder([
        ...[call, reply].sort((a, b) => a.id - b.id).map(sendingStep),
        ...finding.steps,
        ...journal.repliesTo(call).filter(({ isDelivered }) => isDelivered)
          .slice(0, 1).map(receiptStep),
      ]),
    };
  }
  return finding;
}

/** Returns the requests that the client of an operation sent during it. */
function requestsOf(
  { run, journal }: Traffic,
  { client, start, end }: Operation,
): JournalMessage[] {
  return (run.clients[client]?.ids ?? [])
    .flatMap((id) => sentDuring(journal.sentBy(id), start, end));
}

/** Checks that no other delivery at the same instant can have led to a call. */
function isOnlyTrigger(
  traffic: Traffic,
  request: JournalMessage,
  call: JournalMessage,
): boolean {
  return traffic.lastDelivery(call.from, call.sent, request.id)?.ended !==
    call.sent;
}
