/**
 * The starts of nodes and the turns of clients on Maelstrom. dev/testing.md says
 * how each constant was measured.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import { type RunOptions } from "../options/run_options.ts";

/** The range of a run's mean time between two starts, in ms. */
const START_GAP = { min: 2, max: 8 };

/**
 * Draws the time at which each node starts, in ms, unless all start together.
 * Nodes that start together also tick together, so a message would either just
 * catch or just miss the next batch at every hop.
 */
export function startTimes(
  { timing, nodeIds, seed }: RunOptions,
): number[] | undefined {
  if (timing !== "maelstrom") return undefined;
  const random = new Random(seed).fork("starts");
  const gap = START_GAP.min + random.float() * (START_GAP.max - START_GAP.min);
  return nodeIds.map(() => random.float() * gap * nodeIds.length);
}

/**
 * Returns the position in `free` of the client whose turn it is. As in Jepsen,
 * that is the first one from an index that advances with each operation. The
 * nemesis has the last index, so its turn goes to the first client.
 */
export function nextInTurn(
  free: readonly { readonly index: number }[],
  operations: number,
  clients: number,
): number {
  const size = clients + 1;
  const distance = (i: number): number =>
    (free[i].index + size - operations % size) % size;
  let next = 0;
  for (let i = 1; i < free.length; i++) {
    if (distance(i) < distance(next)) next = i;
  }
  return next;
}
