/**
 * Chooses the plain name of a cycle that needs session or real-time order. The
 * shape of such a cycle does not justify a name, but one of its edges may.
 *
 * @module
 */
import { type History, type Op, type Pair, pairs } from "../history/history.ts";
import { sameJson } from "@glomers/common";
import { hasRead, microOperationsOf, readsOf } from "./micro_operations.ts";

/** A dependency between two transactions. */
export interface Edge {
  readonly type: string;
  readonly from: Pair;
  readonly to: Pair;
  readonly key?: unknown;
  /** The value that `to` wrote. */
  readonly next?: unknown;
}

/** The anomaly that each dependency shows if it points backward in time. */
const BACKWARD_NAMES: Readonly<Record<string, string>> = {
  rw: "stale",
  wr: "premature-read",
  ww: "reordered-writes",
};

/** Returns the anomaly that one of the edges proves, if any. */
export function nameOrderedCycle(
  history: History,
  edges: readonly Edge[],
): string | undefined {
  const isTimed = edges.some(({ type }) => type === "realtime");
  if (!isTimed && !edges.some(({ type }) => type === "process")) {
    return undefined;
  }
  // Without real time, only the events of one client have a known order.
  const precedes = ({ complete }: Pair, { invoke }: Pair): boolean =>
    complete?.type === "ok" && complete.index < invoke.index &&
    (isTimed || complete.process === invoke.process);
  // An anti-dependency without a key names no read that missed a write.
  const edge = edges.find(({ type, from, to, key }) =>
    type in BACKWARD_NAMES && (type !== "rw" || key !== undefined) &&
    precedes(to, from)
  );
  if (edge === undefined) return undefined;
  return edge.type !== "wr" && isLostAppend(history, edge, precedes)
    ? "lost-append"
    : BACKWARD_NAMES[edge.type];
}

/** Checks whether an append was never read, although a later one was. */
function isLostAppend(
  history: History,
  { to, key, next }: Edge,
  precedes: (earlier: Pair, later: Pair) => boolean,
): boolean {
  if (appendsOf(to.invoke, key).length === 0) return false;
  if (history.some((event) => hasRead(event, key, next))) return false;
  const readers = history.filter((event) => readsOf(event, key).length > 0);
  return [...pairs(history)].some((later) =>
    precedes(to, later) &&
    appendsOf(later.invoke, key).some((element) =>
      readers.some((reader) =>
        reader !== later.complete && hasRead(reader, key, element)
      )
    )
  );
}

function appendsOf(invocation: Op, key: unknown): unknown[] {
  return microOperationsOf(invocation)
    .filter((part) => part.f === "append" && sameJson(part.key, key))
    .map(({ value }) => value);
}
