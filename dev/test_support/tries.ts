/**
 * Controls how many cases a search for counterexamples tries. By default it
 * tries a fixed sample of them. With `TRIES=all`, which CI sets, it tries all.
 *
 * @module
 */
import { sized } from "@glomers/solutions/sizes";

export { sized };

const SHARE = sized({ quick: 20, full: 1 });

/** Returns the number of cases to try out of a given total. */
export const tries = (all: number): number => Math.ceil(all / SHARE);

/** Returns the leading cases of a list that should be tried. */
export const triedOf = <T>(all: readonly T[]): readonly T[] =>
  all.filter((_, i) => i % SHARE === 0);

/** Returns the fast-check parameters for a given total of cases. */
export const trials = (all: number): { readonly numRuns: number } => ({
  numRuns: tries(all),
});
