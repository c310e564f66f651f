/**
 * The state of the check of an exercise's stage. It is plain data, which the
 * lab and the command line both display.
 *
 * @module
 */
import { type Explanation } from "@glomers/analysis/explanation";
import { type Figures } from "@glomers/maelstrom/exercises";
import { type FailingRun } from "../shrink/failing_run.ts";

/** The result of a check, or its progress so far. */
export interface StageResult {
  readonly status: "running" | "shrinking" | "measuring" | "passed" | "failed";
  /** One entry for each seed of the check, in order. */
  readonly seeds: readonly SeedResult[];
  /** The first failing run, as it was found. */
  readonly first?: FailingRun;
  /** The smallest failing run that shrinking has found so far. */
  readonly smallest?: FailingRun;
  /** The explanation of the smallest run, once shrinking has ended. */
  readonly explanation?: Explanation;
  /** Whether the checks of fly.io's test accept the first failing run. */
  readonly passesOnFlyIo?: boolean;
  /** Observations that do not affect the status. */
  readonly notes?: readonly string[];
  /** The program's performance. It is measured only if every seed passed. */
  readonly figures?: Figures;
  /** The figures that did not stay below the stage's limits. */
  readonly exceeded: readonly (keyof Figures)[];
}

/** The state of one seed. A seed stays `pending` if the check ends early. */
export interface SeedResult {
  readonly seed: string;
  readonly status: "pending" | "passed" | "failed";
}
