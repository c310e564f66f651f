/**
 * The few requests that a finding is about: what each did, and in which order.
 *
 * @module
 */
import { who } from "../../checkers/history.ts";
import { operationPositions } from "../run/references.ts";
import { say, type Sentence } from "../../checkers/findings/sentence.ts";
import { drawn, isNothing, nameOf } from "../../checkers/findings/words.ts";
import { type Operation, type RunDocument } from "../run/document.ts";

/** Names the client of an operation as findings do. */
export const clientName = ({ process }: Pick<Operation, "process">): string =>
  who({ process });

/** A part of a transaction: `["r", key, value]`. */
type Micro = readonly [f: string, key: unknown, value: unknown];

const VERBS = new Map([["r", "read"], ["w", "write"], ["append", "append"]]);

const isMicro = (it: unknown): it is Micro =>
  Array.isArray(it) && it.length === 3 && VERBS.has(it[0]);

/** What a request did, in parts: its answer, if it has one, not its question. */
export function deedsOf({ f, type, value, result }: Operation): Sentence[] {
  const shown = type === "ok" ? result ?? value : value;
  if (shown === undefined || shown === null) return [[f]];
  if (Array.isArray(shown) && shown.length > 0 && shown.every(isMicro)) {
    const none = type === "ok" ? "empty" : "?";
    return shown.map(([f, key, value]) =>
      say`${VERBS.get(f) ?? f} ${nameOf(key)}: ${
        isNothing(value) ? none : drawn(value)
      }`
    );
  }
  const fields = typeof shown === "object" && !Array.isArray(shown)
    ? Object.entries(shown)
    : [];
  if (fields.length === 0) return [say`${f} ${drawn(shown)}`];
  return fields.map(([key, value], i) =>
    say`${i === 0 ? `${f} ` : ""}${key}: ${drawn(value)}`
  );
}

/** Returns the positions of a finding's operations, those of its timeline first. */
export function requestsOf(run: RunDocument, finding: number): number[] {
  const { steps = [], operations = [] } = run.findings.at(finding) ?? {};
  const inTimeline = steps.flatMap((step) => step.operation ?? []);
  return operationPositions(run, [...inTimeline, ...operations]);
}

/** A request among others. */
export interface Placed {
  /** Its position in the run. */
  readonly operation: number;
  /** Its first column and its last, from 0. */
  readonly from: number;
  readonly to: number;
}

/** In as few columns as can be: requests share one if they were under way at once. */
export function inColumns(
  { operations }: RunDocument,
  some: readonly number[],
): Placed[] {
  const spans = some.map((operation) => {
    const { index, completed = Infinity } = operations[operation];
    return { operation, start: index, end: completed };
  }).toSorted((a, b) => a.start - b.start);
  // A column for each start after which something ends before the next starts.
  const columns = spans.map(({ start }) => start).filter((start, i, all) =>
    spans.some(({ end }) => start <= end && end <= (all[i + 1] ?? Infinity))
  );
  return spans.map(({ operation, start, end }) => ({
    operation,
    from: columns.findIndex((it) => it >= start),
    to: columns.findLastIndex((it) => it <= end),
  }));
}
