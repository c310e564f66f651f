/**
 * Computes the badge of a node that has no rim. The badge shows the last value
 * that clients exchanged with the node.
 *
 * @module
 */
import { countLeading } from "../../checkers/util/count_leading.ts";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { type Badge } from "./moment.ts";
import { lastWritten, shortOf } from "./token_text.ts";

interface BadgeRule {
  readonly says: string;
  /**
   * Whether the badge appears when the request is sent, regardless of the
   * outcome.
   */
  readonly isAsked?: boolean;
  readonly of: (operation: Operation) => unknown;
}

/** Returns the value of a `[key, value]` pair. */
const valueOfPair = (pair: unknown): unknown =>
  Array.isArray(pair) ? pair[1] : undefined;

const sum: BadgeRule = {
  says: "last sum",
  of: ({ f, result }) => f === "read" ? result : undefined,
};
const write: BadgeRule = {
  says: "last write",
  of: ({ value }) => lastWritten(value),
};

const kinds = new Map<string, BadgeRule>([
  ["echo", { says: "last request", isAsked: true, of: ({ value }) => value }],
  ["unique-ids", { says: "last ID", of: ({ result }) => result }],
  ["g-counter", sum],
  ["pn-counter", sum],
  ["kafka", { says: "last entry", of: ({ value }) => lastWritten(value) }],
  ["lin-kv", { says: "last value", of: ({ result }) => valueOfPair(result) }],
  ["txn-list-append", write],
  ["txn-rw-register", write],
]);

/** Returns a function that looks up a node's badge at a time in ms. */
export function badgesOf(
  run: RunDocument,
): (node: string, time: number) => Badge | undefined {
  const kind = kinds.get(run.workload);
  if (kind === undefined) return () => undefined;
  const { says, isAsked, of } = kind;
  const badges = run.operations.flatMap((operation) => {
    const { node, type, start, end = start } = operation;
    const token = isAsked || type === "ok" ? shortOf(of(operation)) : undefined;
    return token ? [{ node, token, since: isAsked ? start : end }] : [];
  }).sort((a, b) => a.since - b.since);
  const byNode = Map.groupBy(badges, ({ node }) => node);
  return (node, time) => {
    const nodeBadges = byNode.get(node) ?? [];
    const past = countLeading(
      nodeBadges.length,
      (i) => nodeBadges[i].since <= time + ROUNDING,
    );
    return past === 0 ? undefined : { says, token: nodeBadges[past - 1].token };
  };
}
