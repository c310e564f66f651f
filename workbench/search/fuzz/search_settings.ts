/**
 * The inputs of a random search.
 *
 * @module
 */
import { type SeedRunner } from "../seeds.ts";
import { type Shard } from "../shards/tally.ts";
import { type FailedRun, type SavedOptions } from "./saved/saved_files.ts";

/** The user's choices. */
export interface SearchSettings extends SavedOptions {
  /** The time after which no further run starts, in seconds. */
  readonly duration: number;
  readonly maxRuns: number;
  /** Whether the search continues after a failure. */
  readonly keepGoing: boolean;
  readonly shard?: Shard;
  /** Whether `maxRuns` grows to the number that an outdated saved failure needs. */
  readonly coversOutdatedFiles?: boolean;
}

/** The services of the command or the test that searches. */
export interface SearchHost {
  readonly pool: SeedRunner & { rejectQueued?(): void };
  readonly signal: AbortSignal;
  readonly progress: {
    /** The real time since the search began. */
    readonly seconds: number;
    show(status: () => string, runs?: number): void;
  };
  onFailure(failed: FailedRun, note?: string): Promise<void>;
}

/** Checks whether the run with a given number, from 1, is within the limits. */
export const mayStart = (
  { maxRuns, duration }: Pick<SearchSettings, "duration" | "maxRuns">,
  number: number,
  seconds: number,
): boolean => number === 1 || number <= maxRuns && seconds < duration;
