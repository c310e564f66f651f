/**
 * Reduces searches, lists of cases and cross products to the size of the test
 * run, which tests/support/sizes.ts describes.
 *
 * @module
 */
import { listed, sized } from "@glomers/solutions/sizes";

/** The ratio of a large search to a small one. */
const SHARE = 20;

/** Returns the number of random cases to try out of a given total. */
export const tries = (all: number): number =>
  sized({ quick: Math.ceil(all / SHARE), full: all });

/** Returns the seeds to try out of a list. */
export const triedSeeds = <T>(all: readonly T[]): readonly T[] =>
  sized({ quick: sampleOf(all), full: all });

/** Returns all cases of a list, or a sample for the quick run. */
export const triedOf = <T>(all: readonly T[]): readonly T[] =>
  listed({ quick: sampleOf(all), all });

const sampleOf = <T>(all: readonly T[]): readonly T[] =>
  all.filter((_, i) => i % SHARE === 0);

/**
 * Returns the columns to try in one row of a cross product. Only `TRIES=all`
 * tries every pair. Otherwise the rows take the columns in turn, which covers
 * every column if there are at least as many rows.
 */
export const pairedWith = <T>(
  row: number,
  columns: readonly T[],
): readonly T[] =>
  sized({ quick: [columns[row % columns.length]], full: columns });

/** Returns the fast-check parameters for a given total of cases. */
export const trials = (all: number): { readonly numRuns: number } => ({
  numRuns: tries(all),
});
