/**
 * Measures durations on a clock that may jump.
 *
 * @module
 */
import { type Node } from "../node/node.ts";

/**
 * Returns the time since an earlier `node.now()`, in ms. A jump backward counts
 * like one forward, so that it cannot keep a period from ending.
 */
export function elapsed(node: Node, since: number): number {
  return Math.abs(node.now() - since);
}
