/**
 * What a node wears where it has no rim: the last value that it had to do with,
 * as clients know it.
 *
 * @module
 */
import { countLeading } from "../../checkers/util/count_leading.ts";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { type Badge } from "./moment.ts";
import { lastWritten, shortOf } from "./token_text.ts";

interface Kind {
  readonly says: string;
  /** Whether it counts once it is asked for, whatever comes of it. */
  readonly isAsked?: boolean;
  readonly of: (operation: Operation) => unknown;
}

/** Of a key and its value. */
const second = (pair: unknown): unknown =>
  Array.isArray(pair) ? pair[1] : undefined;

const sum: Kind = {
  says: "last sum",
  of: ({ f, result }) => f === "read" ? result : undefined,
};
const write: Kind = {
  says: "last write",
  of: ({ value }) => lastWritten(value),
};

const kinds = new Map<string, Kind>([
  ["echo", { says: "was asked", isAsked: true, of: ({ value }) => value }],
  ["unique-ids", { says: "last id", of: ({ result }) => result }],
  ["g-counter", sum],
  ["pn-counter", sum],
  ["kafka", { says: "last entry", of: ({ value }) => lastWritten(value) }],
  ["lin-kv", { says: "last value", of: ({ result }) => second(result) }],
  ["txn-list-append", write],
  ["txn-rw-register", write],
]);

/** @returns what a node wears at a time, in ms */
export function badgesOf(
  run: RunDocument,
): (node: string, time: number) => Badge | undefined {
  const kind = kinds.get(run.workload);
  if (kind === undefined) return () => undefined;
  const { says, isAsked, of } = kind;
  const all = run.operations.flatMap((operation) => {
    const { node, type, start, end = start } = operation;
    const token = isAsked || type === "ok" ? shortOf(of(operation)) : undefined;
    return token ? [{ node, token, since: isAsked ? start : end }] : [];
  }).sort((a, b) => a.since - b.since);
  const byNode = Map.groupBy(all, ({ node }) => node);
  return (node, time) => {
    const own = byNode.get(node) ?? [];
    const past = countLeading(
      own.length,
      (i) => own[i].since <= time + ROUNDING,
    );
    return past === 0 ? undefined : { says, token: own[past - 1].token };
  };
}
