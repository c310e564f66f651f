/**
 * The number of messages above which a stage's run is a flood.
 *
 * @module
 */
import {
  convergenceSeconds,
  type SimulatedRun,
} from "@glomers/cluster/options";

/** The number of messages that the nodes may send in even the smallest run. */
export const MIN_MESSAGE_LIMIT = 300_000;
/**
 * The number of messages that the nodes may send per operation and pair of
 * nodes. Flooding with acknowledgments needs two.
 */
const MESSAGES_PER_PAIR = 8;

/** Returns the number of messages that the nodes may send in a stage's run. */
export function messageLimit(run: SimulatedRun): number {
  const { nodeIds, rate, timeLimitSeconds } = run;
  // Periodic messages go on during a longer wait before the final reads.
  const stretch = Math.max(1, convergenceSeconds(run) / convergenceSeconds({}));
  return Math.max(
    MIN_MESSAGE_LIMIT * stretch,
    MESSAGES_PER_PAIR * nodeIds.length ** 2 * rate * timeLimitSeconds,
  );
}
