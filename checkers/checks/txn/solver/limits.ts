/**
 * Decides when the solver gives up.
 *
 * @module
 */
import { isOutOfTime } from "../../../history/util/deadline.ts";

/**
 * The number of steps that a search may take even after the deadline, so that a
 * violation that was found in time can still be reduced to a short proof.
 */
const GRACE_STEPS = 1_000_000;

/** Checks whether a search has used up its steps or its time. */
export function isExhausted(steps: number, limit: number): boolean {
  return steps > limit || steps > GRACE_STEPS && isOutOfTime();
}
