/**
 * The timing of a node's threads, for every host that runs threads.
 *
 * @module
 */
import { Random } from "@glomers/common/random";
import { type RunOptions } from "../options/run_options.ts";

/**
 * The probability that a handler is overtaken if another message follows at once.
 * dev/testing.md says how it was measured.
 */
const OVERTAKING = 0.1;

/** The ways in which a run disturbs the threads of a node. */
export interface ThreadTiming {
  /** Whether threads stall at random, which exposes races. */
  readonly hasStalls: boolean;
  /**
   * Draws whether the handler of a message is overtaken, if the next message
   * arrives at the same instant. Without it, the host's own order applies.
   */
  readonly drawOvertaking?: () => boolean;
}

export function threadTiming(
  { timing, fixedHandlerOrder, seed }: RunOptions,
  node: string,
): ThreadTiming {
  if (timing !== "maelstrom") return { hasStalls: true };
  if (fixedHandlerOrder) return { hasStalls: false };
  const random = new Random(seed).fork(`overtaking/${node}`);
  return { hasStalls: false, drawOvertaking: () => random.chance(OVERTAKING) };
}
