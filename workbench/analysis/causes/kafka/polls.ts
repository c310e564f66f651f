/**
 * Lists the polls of a run together with their requested offsets. These offsets
 * are recorded only in the journal, not in the history.
 *
 * @module
 */
import { type Fact, say, type Step } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";
import { isClient } from "../../run/recording.ts";
import { outcomeFact, sentFact } from "../steps.ts";
import { type Send, sendOf } from "./sends.ts";

/** A polled message and the offset that the poll reported for it. */
export type LogRecord = readonly [offset: number, message: unknown];

/** An acknowledged send. */
export type Entry = Send & { readonly offset: number };

/** The part of a successful poll that concerns one key. */
export interface Poll {
  readonly operation: Operation;
  readonly key: string;
  readonly requested: number;
  readonly records: readonly LogRecord[];
  /** The acknowledged sends to the key in the whole run, sorted by offset. */
  readonly log: readonly Entry[];
  readonly facts: readonly Fact[];
}

const cache = new WeakMap<RunDocument, readonly Poll[]>();

/** Returns the successful polls whose request and reply are in the journal. */
export function pollsOf(run: RunDocument): readonly Poll[] {
  return cache.getOrInsertComputed(run, () => {
    const logs = logsOf(run);
    return run.operations
      .filter(({ f, type }) => f === "poll" && type === "ok")
      .flatMap((operation) => partsOf(run, operation, logs));
  });
}

/** Returns the acknowledged sends of each key, sorted by offset. */
export function logsOf(
  run: RunDocument,
): ReadonlyMap<string, readonly Entry[]> {
  const entries = run.operations.flatMap(sendOf)
    .filter((send): send is Entry => send.offset !== undefined)
    .sort((a, b) => a.offset - b.offset);
  return Map.groupBy(entries, ({ key }) => `${key}`);
}

function partsOf(
  run: RunDocument,
  operation: Operation,
  logs: ReadonlyMap<string, readonly Entry[]>,
): Poll[] {
  const exchange = exchangeOf(run, operation);
  if (exchange === undefined) return [];
  const { request, reply } = exchange;
  const messages = new Map(Object.entries(reply.body.msgs ?? {}));
  return Object.entries(request.body.offsets ?? {}).flatMap((
    [key, requested],
  ) => {
    const records: unknown = messages.get(key) ?? [];
    if (typeof requested !== "number" || !Array.isArray(records)) return [];
    if (!records.every(isRecord)) return [];
    const facts = [outcomeFact(operation), sentFact(request), sentFact(reply)];
    const log = logs.get(key) ?? [];
    return [{ operation, key, requested, records, log, facts }];
  });
}

/**
 * Finds a poll's request and reply by their time and contents. Returns
 * undefined if there is no match or the match is ambiguous.
 */
function exchangeOf(
  run: RunDocument,
  { node = "", start, end, result }: Operation,
): { request: Message; reply: Message } | undefined {
  const journal = JournalView.of(run);
  const exchanges = sentDuring(journal.sentTo(node), start, end)
    .filter(({ from, type }) => isClient(from) && type === "poll")
    .flatMap((request) =>
      journal.repliesTo(request).map((reply) => ({ request, reply }))
    )
    .filter(({ reply }) =>
      JSON.stringify([["poll", reply.body.msgs]]) === JSON.stringify(result)
    );
  // Concurrent polls with the same reply may have requested different offsets.
  const requests = new Set(
    exchanges.map(({ request }) => JSON.stringify(request.payload)),
  );
  return requests.size === 1 ? exchanges[0] : undefined;
}

function isRecord(value: unknown): value is LogRecord {
  return Array.isArray(value) && typeof value[0] === "number";
}

/** Adds the requested offset to a step that describes a poll of a key. */
export function withRequestedOffset(
  run: RunDocument,
  step: Step,
  key: unknown,
): Step {
  const poll = pollsOf(run).find((poll) =>
    poll.operation.completed === step.operation && poll.key === `${key}`
  );
  // A poll operation can also have a step that describes a commit. Unlike the
  // step for the poll itself, that step has no `observed` fact.
  const isPoll = step.facts?.some(({ kind }) => kind === "observed");
  if (poll === undefined || !isPoll) return step;
  return {
    ...step,
    text: say`${step.text} It had requested offset ${`${poll.requested}`}.`,
    facts: [...step.facts ?? [], ...poll.facts],
  };
}
