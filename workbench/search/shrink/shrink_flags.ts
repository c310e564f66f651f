/**
 * The flags of every command that shrinks a failure.
 *
 * @module
 */
import { number, optional } from "@glomers/flags";
import {
  FAILURE_CPU_SECONDS,
  SHRINK_RUNS,
  TRACED_SHRINK_RUNS,
} from "./default_budget.ts";

/** The limits of shrinking that the user has set. */
export interface ShrinkLimits {
  readonly shrinkRuns?: number;
  /** The time limit, in seconds. */
  readonly shrinkTime?: number;
}

export const shrinkFlags = {
  "shrink-runs": optional(number("natural", {
    value: "N",
    help:
      "largest number of runs for shrinking and explaining a failure; a long run counts " +
      "as several, and 0 reports the run as it was found",
    default: SHRINK_RUNS,
    defaultText: `${SHRINK_RUNS}, or ${TRACED_SHRINK_RUNS} for an executable`,
  })),
  "shrink-time": optional(number("notNegative", {
    value: "S",
    help: "how long to shrink and explain a failure at most, in seconds",
    default: 40,
    defaultText:
      `${FAILURE_CPU_SECONDS} CPU seconds, or unlimited with \`--shrink-runs\``,
  })),
};
