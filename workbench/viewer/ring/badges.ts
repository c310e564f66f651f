/**
 * Computes the badge beside a node in the cluster view. The badge shows the
 * last value that the node exchanged with a client. It is used for nodes that
 * have no rim (the outer circle that displays a set of values).
 *
 * @module
 */
import { countLeading, stringifyJson } from "@glomers/common";
import { type Operation, ROUNDING, type RunDocument } from "@glomers/analysis";
import { type Badge } from "./ring_snapshot.ts";
import { lastWritten, tokenText } from "./token_text.ts";

interface BadgeRule {
  readonly label: (operation: Operation) => string;
  /**
   * Whether the badge is updated as soon as a request is sent, rather than when
   * the operation succeeds.
   */
  readonly showsRequest?: boolean;
  /** Returns the value to show, or undefined to keep the previous badge. */
  readonly of: (operation: Operation) => unknown;
}

/** Returns the elements of a `[key, value]` pair. */
const pairOf = (pair: unknown): readonly unknown[] =>
  Array.isArray(pair) ? pair : [];

/** Returns the value that a register had when an operation took effect. */
function registerValue({ f, result }: Operation): unknown {
  const [_key, value] = pairOf(result);
  return f === "cas" ? pairOf(value)[1] : value;
}

/** Returns the token for any JSON value, such as an ID that is an array. */
function badgeText(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  if (value === null) return "none";
  return tokenText(value) || tokenText(stringifyJson(value));
}

const kinds = new Map<string, BadgeRule>([
  ["echo", {
    label: () => "last request",
    showsRequest: true,
    of: ({ value }) => value,
  }],
  ["unique-ids", { label: () => "last ID", of: ({ result }) => result }],
  ["kafka", {
    label: () => "last entry",
    of: ({ value }) => lastWritten(value),
  }],
  ["lin-kv", {
    label: ({ value }) => `seen in key ${badgeText(pairOf(value)[0])}`,
    of: registerValue,
  }],
]);

/** Returns whether the nodes of a workload have badges. */
export const hasBadges = (workload: string): boolean => kinds.has(workload);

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
      ? badgeText(of(operation))
      : undefined;
    if (token === undefined) return [];
    const badge: Badge = { token, label: label(operation) };
    return [{ node, badge, since: showsRequest ? start : end }];
  }).sort((a, b) => a.since - b.since);
  const byNode = Map.groupBy(badges, ({ node }) => node);
  return (node, time) => {
    const nodeBadges = byNode.get(node) ?? [];
    const past = countLeading(
      nodeBadges.length,
      (i) => nodeBadges[i].since <= time + ROUNDING,
    );
    return nodeBadges[past - 1]?.badge;
  };
}
