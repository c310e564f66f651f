/**
 * Verifies the findings of the mutants that can be simulated.
 *
 * @module
 */
import { pathToFileURL } from "node:url";
import { fuzz, isFailure, withScript } from "@glomers/search/fuzz";
import {
  completeRun,
  type RunCase,
  sequentialRunner,
} from "@glomers/test-support/runs";
import { entriesOf } from "../mutants.ts";
import { type Bug } from "../mutants/bug.ts";
import { PROGRAM_SOURCES, ProjectCopy, root } from "../mutants/planting.ts";
import { searchSpaceOfTarget } from "../targets.ts";
import { addTally, emptyTally, type Tally, verifyRun } from "./tally.ts";

/** The number of runs within which the fuzzer must find a failure to verify. */
const MAX_RUNS = 60;

/**
 * Yields the tally of each mutant. The first seed is skipped for a mutant that
 * it is known to catch only after many runs.
 */
export async function* verifyMutants(
  mutants: readonly Bug[],
  seedCount: number,
): AsyncGenerator<Tally> {
  if (mutants.length === 0) return;
  const page = await Deno.readTextFile(`${root}/docs/data/mutants.md`);
  const entries = entriesOf(page);
  for (const mutant of mutants) {
    const { name } = mutant;
    const seeds = Array.from(
      { length: seedCount },
      (_, i) => i === 0 ? name : `${name}-${i}`,
    );
    if (detectingRun(entries.get(name) ?? "") > MAX_RUNS) seeds.shift();
    if (seeds.length === 0 || mutant.needsWatchdog) continue;
    if (mutant.beyondClaims !== undefined) continue;
    yield await verifyMutant(mutant, seeds);
  }
}

/**
 * Returns the number of the run that is known to detect a mutant, or else 1.
 */
function detectingRun(entry: string): number {
  return Number(/^\S+ +run +(\d+)/.exec(entry)?.[1] ?? 1);
}

/** Fuzzes a mutant with each seed, and verifies the first failure of each search. */
async function verifyMutant(
  mutant: Bug,
  seeds: readonly string[],
): Promise<Tally> {
  // Modules are cached by their paths, so each mutant needs a folder of its own.
  await using copy = await ProjectCopy.create(PROGRAM_SOURCES);
  await copy.plant(mutant);
  const total = emptyTally();
  for (const seed of seeds) {
    const space = searchSpaceOfTarget(mutant.target, copy.folder, seed);
    const { default: program } = await import(
      pathToFileURL(space.base.program).href
    );
    // With a size of 0, no run is started ahead of the failure.
    const runner = sequentialRunner(program, 0);
    const results = fuzz(space, runner, (number) => number <= MAX_RUNS);
    for await (const { job, verdict } of results) {
      if (!isFailure(verdict)) continue;
      const options = withScript({ run: job.run, verdict });
      const subject: RunCase = {
        kind: "run",
        name: `mutants/${mutant.name}`,
        load: () => program,
        run: () => completeRun(options, program),
      };
      addTally(total, await verifyRun(subject, seed));
      break;
    }
  }
  return total;
}
