/**
 * The search methods that the fuzzing benchmark compares.
 *
 * @module
 */
import { type SeedJob } from "@glomers/search";

/** Fixed settings with many seeds, followed by the strategies of the fuzzer. */
export const METHODS = ["fixed", "swarm", "aimed", "guided"] as const;

export type Method = typeof METHODS[number];

/** The CPU seconds within which the methods are compared. */
export const COMMON_LIMIT = 30;

/**
 * The CPU seconds after which a search gives up. 120 is one minute on two
 * cores.
 */
export const CPU_LIMITS: Readonly<Record<Method, number>> = {
  fixed: COMMON_LIMIT,
  swarm: COMMON_LIMIT,
  aimed: COMMON_LIMIT,
  guided: 120,
};

/** The first failure of a search. */
export interface Found {
  /** The CPU time until the failure. */
  readonly seconds: number;
  readonly job: SeedJob;
}
