/**
 * Finds and describes the faults that end a node's process.
 *
 * @module
 */
import { type Fault, ROUNDING, type RunDocument } from "../run/document.ts";

/**
 * Returns the kills of a node that began between `start` and `end`, inclusive,
 * in chronological order.
 */
export function killsOf(
  { faults }: RunDocument,
  node: string,
  start: number = -Infinity,
  end: number = Infinity,
): Fault[] {
  return faults.filter((fault) =>
    fault.kind === "kill" && fault.nodes.includes(node) &&
    start <= fault.start && fault.start <= end
  );
}

/**
 * Returns the kill fault that was in effect for a node at the given time, or
 * undefined if the node was running.
 */
export function killAt(
  run: RunDocument,
  node: string,
  time: number,
): Fault | undefined {
  return killsOf(run, node).find(({ start, end = Infinity }) =>
    start < time && time < end - ROUNDING
  );
}

/** Returns `was killed`, or `exited` for a process that ended by itself. */
export function wasKilled({ why }: Fault, nodeCount: number = 1): string {
  if (why !== undefined) return "exited";
  return nodeCount === 1 ? "was killed" : "were killed";
}
