/**
 * Controls how many cases a search for counterexamples tries. By default it
 * tries a fixed tenth of them. With `TRIES=all`, which CI sets, it tries all.
 *
 * @module
 */

/** The permission to read `TRIES`, which a test may not have. */
const access = Deno.permissions.querySync({ name: "env", variable: "TRIES" });

/**
 * Whether `TRIES=all` is set. It also enables slow tests that fail only
 * together with other tests, or when packages and formats change.
 */
export const TRIES_ALL: boolean = access.state === "granted" &&
  Deno.env.get("TRIES") === "all";

const SHARE = TRIES_ALL ? 1 : 10;

/** Returns the number of cases to try out of a given total. */
export const tries = (all: number): number => Math.ceil(all / SHARE);

/** Returns the leading cases of a list that should be tried. */
export const triedOf = <T>(all: readonly T[]): readonly T[] =>
  all.filter((_, i) => i % SHARE === 0);

/** Returns the fast-check parameters for a given total of cases. */
export const trials = (all: number): { readonly numRuns: number } => ({
  numRuns: tries(all),
});
