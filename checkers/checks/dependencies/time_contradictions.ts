/**
 * Finds pairs of transactions whose data dependency contradicts their session
 * or real-time order. Such a pair is the shortest possible proof of an anomaly.
 * The general cycle search misses most of these pairs because the dependency
 * graph omits the session and real-time edges that follow by transitivity.
 *
 * @module
 */
import { type Op } from "../../history/history.ts";
import { classify, type Cycle, type CycleEdge, nameOf, Rel } from "./cycles.ts";
import { type EdgeList } from "./graph.ts";

const TIME_LABELS = Rel.process | Rel.realtime;

/**
 * Returns at most one two-transaction cycle for each anomaly type.
 *
 * @param edges the dependencies, including session or real-time edges if the
 * model requires that order
 */
export function findTimeContradictions(
  { ops, invocations }: {
    readonly ops: readonly Op[];
    readonly invocations: readonly Op[];
  },
  edges: EdgeList,
): Cycle[] {
  let labels = 0;
  edges.forEach((_from, _to, mask) => labels |= mask);
  if ((labels & TIME_LABELS) === 0) return [];
  const isRealtime = (labels & Rel.realtime) !== 0;
  const found = new Map<string, Cycle>();
  edges.forEach((from, to, mask) => {
    if ((mask & TIME_LABELS) !== 0) return;
    const isEarlier = ops[to].type === "ok" &&
      ops[to].index < invocations[from].index;
    const isOrdered = isRealtime || ops[to].process === ops[from].process;
    if (!isEarlier || !isOrdered) return;
    const steps: CycleEdge[] = [
      { from, to, rel: nameOf(mask) },
      { from: to, to: from, rel: isRealtime ? "realtime" : "process" },
    ];
    const type = classify(steps);
    found.getOrInsert(type, { type, steps });
  });
  return [...found.values()];
}
