/**
 * The size and the seeds of a test run. `TRIES` selects the size:
 *
 * | `TRIES` | tests and listed cases | random searches |
 * | ------- | ---------------------- | --------------- |
 * | unset   | only the quick ones    | small           |
 * | `some`  | all                    | small           |
 * | `all`   | all                    | large           |
 *
 * @module
 */

/** Reads a variable, unless that is forbidden, as in a bare `deno test`. */
export function readVariable(variable: string): string | undefined {
  const { state } = Deno.permissions.querySync({ name: "env", variable });
  return state === "granted" ? Deno.env.get(variable) : undefined;
}

const TRIES = readVariable("TRIES");

export const RUNS_EVERY_TEST: boolean = TRIES === "some" || TRIES === "all";
if (TRIES && !RUNS_EVERY_TEST) {
  throw new RangeError(`TRIES must be "some" or "all", got "${TRIES}"`);
}

/** Selects the size of a search or a run. */
export function sized<T>({ quick, full }: { quick: T; full: T }): T {
  return TRIES === "all" ? full : quick;
}

/** Selects the cases of a test, of which only the quick run may omit any. */
export function listed<T>({ quick, all }: { quick: T; all: T }): T {
  return RUNS_EVERY_TEST ? all : quick;
}

const seedText = readVariable("PROPERTY_SEED") ?? "1";

/** The seed of the random searches. It is fixed, so that no test is flaky. */
export const PROPERTY_SEED: number = Number(seedText);
if (!Number.isSafeInteger(PROPERTY_SEED)) {
  throw new RangeError(`PROPERTY_SEED must be an integer, got "${seedText}"`);
}

/** Returns the seeds of a search. Each `PROPERTY_SEED` has its own range. */
export function searchSeeds(count: number, first: number = 0): number[] {
  const start = first + (PROPERTY_SEED - 1) * count;
  return Array.from({ length: count }, (_, i) => start + i);
}

/** Returns the seed of a search that draws all its cases from one generator. */
export function searchSeed(name: string): string {
  return PROPERTY_SEED === 1 ? name : `${name}/${PROPERTY_SEED}`;
}
