/**
 * Reconstructs the logs of the `kafka` workload from the history. For each
 * offset, it records the send, the polls, the commits and any problems.
 *
 * @module
 */
import { type Evidence } from "@glomers/checkers/history";
import { isObject } from "@glomers/maelstrom/basics";
import { type RunDocument } from "@glomers/analysis";

/** An offset. Very large offsets are stored as strings. */
export type Offset = number | string;

/** One message at one offset. */
export interface LogRow {
  readonly offset: Offset;
  readonly message: unknown;
  /** The index of the operation that sent the message, if any operation did. */
  readonly sent?: number;
  /**
   * The indexes of the polls that returned the message at this offset, in
   * chronological order.
   */
  readonly polls: readonly number[];
  /**
   * The indexes of the polls that committed this offset. A successful poll
   * commits the highest offset that it returned for each key.
   */
  readonly commits: readonly number[];
  /**
   * The indexes of the operations whose replies reported this offset as
   * committed.
   */
  readonly reportedCommits: readonly number[];
  /** Short descriptions of the row's problems. */
  readonly wrong: readonly string[];
  /** The number of unused offsets between the previous row and this row. */
  readonly gap: number;
}

/** The log of one key, ordered by offset. */
export interface KeyLog {
  readonly key: string;
  readonly rows: readonly LogRow[];
  /** The number of rows that have problems. */
  readonly wrong: number;
}

/**
 * Returns all logs, sorted so that the logs with the most problems come first.
 */
export function logsOf(run: RunDocument): KeyLog[] {
  const drafts = new Map<string, LogBuilder>();
  const draftOf = (key: string) =>
    drafts.getOrInsertComputed(key, () => new LogBuilder(key));
  run.operations.forEach((operation, at) => {
    const { committed, type } = operation;
    for (const { f, key, pairs } of parts(operation)) {
      const draft = draftOf(key);
      if (f === "send") {
        for (const [offset, message] of pairs) {
          draft.send(at, message, type === "ok" ? offset : undefined);
        }
      } else draft.poll(at, pairs, type === "ok");
    }
    if (type !== "ok" || !isObject(committed)) return;
    for (const [key, offset] of Object.entries(committed)) {
      if (isOffset(offset)) drafts.get(key)?.commitReports.push([offset, at]);
    }
  });
  for (const evidence of run.evidence) {
    if (evidence.kind === "operations") {
      drafts.get(`${evidence.key}`)?.evidence.push(evidence);
    }
  }
  return [...drafts.values()].map((draft) => draft.finish(run))
    .filter(({ rows }) => rows.length > 0)
    .sort((a, b) => b.wrong - a.wrong || byName(a.key, b.key));
}

const byName = (a: string, b: string) =>
  a.localeCompare(b, "en", { numeric: true });

const isOffset = (value: unknown): value is Offset =>
  typeof value === "number" || typeof value === "string";

/** The effect of one micro-operation on a key. */
interface Part {
  readonly f: "send" | "poll";
  readonly key: string;
  /**
   * Pairs of an offset and a message. The offset is undefined if it is unknown.
   */
  readonly pairs: readonly (readonly [Offset | undefined, unknown])[];
}

function parts(
  { f, type, value, result }: RunDocument["operations"][number],
): Part[] {
  if (f !== "send" && f !== "poll" && f !== "txn") return [];
  const shown = result ?? value;
  if (!Array.isArray(shown)) return [];
  return shown.flatMap((micro: unknown): Part[] => {
    if (!Array.isArray(micro)) return [];
    const [name, key, what] = micro;
    if (name === "send") {
      // Only a successful send has an offset.
      const pair = type === "ok" ? pairOf(what) : undefined;
      return [{ f: "send", key: `${key}`, pairs: [pair ?? [, what]] }];
    }
    if (name !== "poll" || !isObject(key)) return [];
    return Object.entries(key).map(([key, pairs]) => ({
      f: "poll",
      key,
      pairs: Array.isArray(pairs)
        ? pairs.flatMap((item) => {
          const pair = pairOf(item);
          return pair === undefined ? [] : [pair];
        })
        : [],
    }));
  });
}

const pairOf = (item: unknown): [Offset, unknown] | undefined =>
  Array.isArray(item) && item.length === 2 && isOffset(item[0])
    ? [item[0], item[1]]
    : undefined;

/** The facts about a message that are independent of its offset. */
interface Sent {
  readonly message: unknown;
  at?: number;
  isPolled: boolean;
  readonly offsets: Map<string, Offset>;
}

type Marked = Extract<Evidence, { kind: "operations" }>;

/** The description of each anomaly that the checker reports for a row. */
const anomalyDescriptions: Readonly<Record<string, string>> = {
  "poll-skip": "skipped between a client's polls",
  "int-poll-skip": "skipped within a poll",
  "start-skip": "skipped by a client's first poll",
  "nonmonotonic-poll": "a client's poll went back to this earlier offset",
  "int-nonmonotonic-poll": "returned out of order or twice within a poll",
  "int-nonmonotonic-send": "stored in a different order than it was sent",
  "precommitted-read": "polled before its transaction completed",
  "commit-skip": "reported as committed, but no client committed this offset",
  "lost-commit":
    "reported as the committed offset, although a higher one was committed",
  "nonmonotonic-commit":
    "reported as the committed offset after a higher one was reported",
  "unseen-at-node": "missing from a node's final poll",
  "G1c": "part of a cycle of sends and polls",
};

class LogBuilder {
  readonly #messages = new Map<string, Sent>();
  /** The rows, indexed by offset and then by message. */
  readonly #rows = new Map<string, Map<string, MutableRow>>();
  readonly #sends: { at: number; message: Sent; offset: Offset }[] = [];
  readonly #commits: [Offset, number][] = [];
  readonly commitReports: [Offset, number][] = [];
  readonly evidence: Marked[] = [];

  constructor(readonly key: string) {}

  #message(message: unknown): Sent {
    return this.#messages.getOrInsertComputed(
      JSON.stringify(message) ?? "",
      () => ({ message, isPolled: false, offsets: new Map() }),
    );
  }

  #row(offset: Offset, message: unknown): MutableRow {
    return this.#rows.getOrInsertComputed(`${offset}`, () => new Map())
      .getOrInsertComputed(JSON.stringify(message) ?? "", () => {
        const known = this.#message(message);
        known.offsets.set(`${offset}`, offset);
        return { offset, known, polls: [], wrong: new Set() };
      });
  }

  send(at: number, message: unknown, offset: Offset | undefined): void {
    const known = this.#message(message);
    known.at = at;
    if (offset === undefined) return;
    this.#row(offset, message);
    this.#sends.push({ at, message: known, offset });
  }

  poll(at: number, pairs: Part["pairs"], isOk: boolean): void {
    let highest: Offset | undefined;
    for (const [offset, message] of pairs) {
      if (offset === undefined) continue;
      this.#row(offset, message).polls.push(at);
      if (isOk) this.#message(message).isPolled = true;
      if (highest === undefined || Number(offset) > Number(highest)) {
        highest = offset;
      }
    }
    if (isOk && highest !== undefined) this.#commits.push([highest, at]);
  }

  finish({ operations }: RunDocument): KeyLog {
    const offsets = [...this.#rows.values()].map((row) => [...row.values()])
      .sort(([a], [b]) => Number(a.offset) - Number(b.offset));
    this.#markReordered(operations);
    this.#markOffsets(offsets, operations);
    this.#markEvidence(offsets.flat());
    const at = (entries: readonly [Offset, number][], offset: Offset) =>
      entries.filter(([entryOffset]) => entryOffset === offset).map(([, at]) =>
        at
      );
    let before = -1;
    const rows = offsets.flatMap((drafts) => {
      const [{ offset }] = drafts;
      const gap = Math.max(0, Number(offset) - before - 1);
      before = Number(offset);
      return drafts.map(({ known, polls, wrong }, i): LogRow => ({
        offset,
        message: known.message,
        sent: known.at,
        polls,
        commits: at(this.#commits, offset),
        reportedCommits: at(this.commitReports, offset),
        wrong: [...wrong],
        gap: i === 0 ? gap : 0,
      }));
    });
    const wrong = rows.filter(({ wrong }) => wrong.length > 0).length;
    return { key: this.key, rows, wrong };
  }

  /**
   * Marks the messages whose offsets contradict the order in which a client
   * sent them.
   */
  #markReordered(operations: RunDocument["operations"]): void {
    const last = new Map<number, Offset>();
    for (const { at, message: { message }, offset } of this.#sends) {
      const { process } = operations[at];
      const before = last.get(process);
      last.set(process, offset);
      if (before === undefined || Number(offset) >= Number(before)) continue;
      this.#row(offset, message).wrong.add(
        `client ${process} sent it after the message at offset ${before}`,
      );
    }
  }

  #markOffsets(
    offsets: readonly (readonly MutableRow[])[],
    operations: RunDocument["operations"],
  ): void {
    let isLaterPolled = false;
    for (const rows of offsets.toReversed()) {
      const others = rows.length - 1;
      for (const { known, polls, wrong, offset } of rows) {
        if (others > 0) {
          wrong.add(
            others === 1
              ? "offset used twice"
              : `offset used ${rows.length} times`,
          );
        }
        const elsewhere = [...known.offsets.values()]
          .filter((other) => other !== offset);
        if (elsewhere.length > 0) {
          wrong.add(
            `also stored at offset ${elsewhere.slice(0, 4).join(", ")}`,
          );
        }
        const sent = known.at === undefined ? undefined : operations[known.at];
        if (sent === undefined) wrong.add("never sent by any client");
        else if (sent.type === "fail" && polls.length > 0) {
          wrong.add("polled although its send failed");
        } else if (sent.type === "ok" && !known.isPolled) {
          wrong.add(
            isLaterPolled
              ? "lost: never polled, although later messages were"
              : "never polled",
          );
        }
      }
      isLaterPolled ||= rows.some(({ known }) => known.isPolled);
    }
  }

  #markEvidence(rows: readonly MutableRow[]): void {
    for (const { anomaly, values = [], offset } of this.evidence) {
      const text = anomalyDescriptions[anomaly];
      if (text === undefined) continue;
      const marked = new Set(values.map((value) => JSON.stringify(value)));
      for (const row of rows) {
        const isMarked = marked.size > 0
          ? marked.has(JSON.stringify(row.known.message))
          : offset !== undefined && `${row.offset}` === `${offset}`;
        if (isMarked) row.wrong.add(text);
      }
    }
  }
}

interface MutableRow {
  readonly offset: Offset;
  readonly known: Sent;
  readonly polls: number[];
  readonly wrong: Set<string>;
}
