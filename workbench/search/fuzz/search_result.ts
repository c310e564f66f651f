/**
 * The result of a search. These types are published with `glomers/testing`, so
 * they must not refer to the simulator's internals.
 *
 * @module
 */
import { type AppliedChecks } from "@glomers/checkers/run";
import { type FaultStep } from "@glomers/cluster/faults";
import { type Reach } from "../reach.ts";

/** The lowest and the highest value of a setting. */
export type Range = readonly [min: number, max: number];

/** The totals of a search. */
export interface Totals extends Reach {
  runs: number;
  /**
   * The number of runs whose history was checked completely and had no anomaly.
   */
  validRuns: number;
  failedRuns: number;
  /** The number of uncaught exceptions, if there were any. */
  uncaughtExceptions?: number;
  /** The number of requests of each type, and how many of them succeeded. */
  readonly requests: Record<string, { count: number; okCount: number }>;
  /**
   * The number of runs that checked `--recovers-within` or `--availability`.
   */
  livenessRuns: number;
  /** How often each requested check applied in all runs. */
  appliedChecks?: AppliedChecks;
  /** The longest wait in ms and the highest use of a capacity, with `--capacity`. */
  queues?: {
    readonly longest: { readonly id: string; readonly wait: number };
    readonly steady: { readonly id: string; readonly share: number };
  };
  operations: number;
  messages: number;
  /** The number of faults of the adversary and of scripts, by kind of step. */
  readonly steps: Partial<Record<FaultStep["do"], number>>;
  /** The number of faults of one-way and custom nemeses. */
  otherFaults: number;
  /** The number of runs with each such nemesis or standing fault, by its name. */
  readonly runsWith: Record<string, number>;
  readonly ranges: Partial<
    Record<"nodes" | "clients" | "timeLimit" | "rate" | "latency", Range>
  >;
  /** The number of distinct sequences of three events at a node. */
  behaviors: number;
  /** The number of the last run that reached a new behavior. */
  lastNewBehavior: number;
}

/** The result for one saved failure, as `--json` prints it. */
export interface SavedOutcome {
  readonly file: string;
  readonly status: "failed" | "passed" | "unknown" | "skipped";
  /** Whether the status is unknown only because the original run cannot be repeated. */
  readonly isOutdated?: true;
  readonly runs: number;
  /** Sentences about the ways in which the test was incomplete. */
  readonly notes: readonly string[];
}

/** The facts about a search besides its totals. */
export interface SearchNotes {
  readonly notes: readonly string[];
  /** The claimed nemeses that had no effect in any run. */
  readonly missingFaults: readonly string[];
  readonly savedFailures: readonly SavedOutcome[];
}
