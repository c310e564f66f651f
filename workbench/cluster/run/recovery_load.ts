/**
 * Continues the load after the faults, but only until every node serves again.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";
import { isServed } from "@glomers/checkers/run";
import { type Generator } from "../workloads/workload.ts";

/** The mean time between two requests to a node that is recovering, in ms. */
export const RECOVERY_GAP = 180;
/** The number of requests that each node must have served. */
const ENOUGH_SERVED = 5;

/** Returns a generator that marks its requests once the faults have ended. */
export const markedAfterFaults = (
  generator: Generator,
  haveEnded: () => boolean,
): Generator => ({
  next(context) {
    const invocation = generator.next(context);
    return invocation && haveEnded()
      ? { ...invocation, afterFaults: true }
      : invocation;
  },
  update: (op, thread) => generator.update?.(op, thread),
});

/**
 * Returns a test of whether each node has served several of those requests, and
 * one of each type that it has received.
 *
 * @param history the history of the run, which is still growing
 * @param neverOk the types of operation that are not expected to succeed
 */
export function recoveryTest(
  history: History,
  nodeIds: readonly string[],
  neverOk: readonly string[] = [],
): () => boolean {
  const counts = new Map(nodeIds.map((id) => [id, 0]));
  const isServedAt = new Map<string, boolean>();
  let position: number | undefined;
  return () => {
    for (position ??= history.length; position < history.length; position++) {
      const op = history[position];
      const { afterFaults, node = "", f } = op;
      if (afterFaults !== true || neverOk.includes(f)) continue;
      const kind = `${node} ${f}`;
      isServedAt.set(kind, isServedAt.get(kind) === true || isServed(op));
      if (isServed(op)) counts.set(node, (counts.get(node) ?? 0) + 1);
    }
    return counts.values().every((count) => count >= ENOUGH_SERVED) &&
      isServedAt.values().every(Boolean);
  };
}
