/**
 * Explains `lin-kv` anomalies caused by an update that took effect although its
 * client received a definite error, which is an error that guarantees that the
 * request had no effect.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import {
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../../run/document.ts";
import { type Explanation } from "../counters/wrong_read.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { accessesOf } from "../local_replay.ts";
import {
  clientOf,
  describeDrop,
  droppedStep,
  outcomeFact,
  outcomeStep,
  sentFact,
  sentStep,
} from "../steps.ts";

/** A node's `write` or `cas` that lin-kv or a peer acknowledged. */
interface Update {
  readonly request: Message;
  readonly reply: Message;
  readonly value: unknown;
}

/**
 * Detects that an operation observed the value of an update that was reported
 * as failed.
 */
export function falseFailure(
  run: RunDocument,
  operation: Operation,
): Explanation | undefined {
  const { f, key, value: observed } = accessesOf(operation).at(0) ?? {};
  if (f !== "r") return undefined;
  const { start, end = start } = operation;
  const updates = updatesOf(run, key).filter(({ reply }) => reply.sent <= end);
  // The operation may have observed the value that was current when it started,
  // or any later value.
  const current = updates.findLastIndex(({ reply }) => reply.sent < start);
  const [update, ...others] = updates.slice(Math.max(current, 0))
    .filter(({ value }) => value === observed);
  if (update === undefined || others.length > 0) return undefined;
  const [failed, ...rivals] = originsOf(run, update.request);
  if (failed?.type !== "fail" || rivals.length > 0) return undefined;

  const { request, reply, value } = update;
  const applied = say`${reply.from} applied ${request.from}'s ${failed.f}`;
  const drops = reply.isDropped
    ? [droppedStep(reply, [describeDrop([reply])])]
    : [];
  const replyOutcome = reply.isDropped
    ? say`the \`${reply.type}\` was dropped and `
    : say``;
  const steps = [
    sentStep(
      reply,
      say`${applied}, which stored ${token(value)}.`,
      sentFact(request),
    ),
    ...drops,
    outcomeStep(
      failed,
      say`${clientOf(failed)} received an error for its ${failed.f}.`,
    ),
  ];
  return {
    cause: {
      type: "false-failure",
      text:
        say`${applied}, but ${replyOutcome}${request.from} returned a definite error to ${
          who(failed)
        }. When the outcome is not known, return error 0 (timeout) or 13 (crash).`,
      facts: [
        outcomeFact(operation),
        ...steps.flatMap((step) => step.facts ?? []),
      ],
    },
    steps,
  };
}

/** Returns the acknowledged updates of a key, in the order of execution. */
function updatesOf(run: RunDocument, key: unknown): Update[] {
  const journal = JournalView.of(run);
  if (!journal.isComplete) return [];
  return journal.messages.flatMap((reply): Update[] => {
    const isOk = reply.type === "write_ok" || reply.type === "cas_ok";
    if (!isOk || !run.nodes.includes(reply.to)) return [];
    const request = journal.requestOf(reply);
    if (request === undefined || `${request.body.key}` !== `${key}`) return [];
    const { to, value } = request.body;
    return [{ request, reply, value: request.type === "cas" ? to : value }];
  });
}

/**
 * Returns the client operations on whose behalf a node may have sent a request.
 */
function originsOf(run: RunDocument, request: Message): Operation[] {
  const { key, from, to, value } = request.body;
  const argument = JSON.stringify(request.type === "cas" ? [from, to] : value);
  return run.operations.filter(({ node, f, value, start, end = Infinity }) =>
    node === request.from && f === request.type &&
    start - ROUNDING <= request.sent && request.sent <= end + ROUNDING &&
    Array.isArray(value) && `${value[0]}` === `${key}` &&
    JSON.stringify(value[1]) === argument
  );
}
