/**
 * Computes the badge beside a node in the cluster view. The badge shows the
 * last value that the node exchanged with a client. It is used for nodes that
 * have no rim (the outer circle that displays a set of values).
 *
 * @module
 */
import { countLeading } from "../../checkers/util/count_leading.ts";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { type Badge } from "./moment.ts";
import { lastWritten, tokenText } from "./token_text.ts";

interface BadgeRule {
  readonly label: string;
  /**
   * Whether the badge is updated as soon as a request is sent, rather than when
   * the operation succeeds.
   */
  readonly showsRequest?: boolean;
  readonly of: (operation: Operation) => unknown;
}

/** Returns the value of a `[key, value]` pair. */
const valueOfPair = (pair: unknown): unknown =>
  Array.isArray(pair) ? pair[1] : undefined;

const sum: BadgeRule = {
  label: "last sum",
  of: ({ f, result }) => f === "read" ? result : undefined,
};
const write: BadgeRule = {
  label: "last write",
  of: ({ value }) => lastWritten(value),
};

const kinds = new Map<string, BadgeRule>([
  ["echo", {
    label: "last request",
    showsRequest: true,
    of: ({ value }) => value,
  }],
  ["unique-ids", { label: "last ID", of: ({ result }) => result }],
  ["g-counter", sum],
  ["pn-counter", sum],
  ["kafka", { label: "last entry", of: ({ value }) => lastWritten(value) }],
  ["lin-kv", { label: "last value", of: ({ result }) => valueOfPair(result) }],
  ["txn-list-append", write],
  ["txn-rw-register", write],
]);

/** Returns a function that looks up a node's badge at a time in ms. */
export function createBadgeLookup(
  run: RunDocument,
): (node: string, time: number) => Badge | undefined {
  const kind = kinds.get(run.workload);
  if (kind === undefined) return () => undefined;
  const { label, showsRequest, of } = kind;
  const badges = run.operations.flatMap((operation) => {
    const { node, type, start, end = start } = operation;
    const token = showsRequest || type === "ok"
      ? tokenText(of(operation))
      : undefined;
    return token ? [{ node, token, since: showsRequest ? start : end }] : [];
  }).sort((a, b) => a.since - b.since);
  const byNode = Map.groupBy(badges, ({ node }) => node);
  return (node, time) => {
    const nodeBadges = byNode.get(node) ?? [];
    const past = countLeading(
      nodeBadges.length,
      (i) => nodeBadges[i].since <= time + ROUNDING,
    );
    return past === 0
      ? undefined
      : { label, token: nodeBadges[past - 1].token };
  };
}
