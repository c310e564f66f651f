/**
 * Verifies the findings of the mutants that can be simulated.
 *
 * @module
 */
import { entriesOf } from "../mutants.ts";
import { type Bug } from "../mutants/bug.ts";
import { ProjectCopy, root } from "../mutants/planting.ts";
import { type Tally } from "./tally.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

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
  await using copy = await ProjectCopy.create();
  for (const mutant of mutants) {
    const { name } = mutant;
    const seeds = Array.from(
      { length: seedCount },
      (_, i) => i === 0 ? name : `${name}-${i}`,
    );
    if (detectingRun(entries.get(name) ?? "") > MAX_RUNS) seeds.shift();
    if (seeds.length === 0 || mutant.needsWatchdog) continue;
    if (mutant.beyondClaims !== undefined) continue;
    await copy.plant(mutant);
    yield await simulateIn(copy.folder, mutant, seeds);
  }
}

/**
 * Returns the number of the run that is known to detect a mutant, or else 1.
 */
function detectingRun(entry: string): number {
  return Number(/^\S+ +run +(\d+)/.exec(entry)?.[1] ?? 1);
}

async function simulateIn(
  folder: string,
  { name, target }: Bug,
  seeds: readonly string[],
): Promise<Tally> {
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      `--config=${root}/deno.json`,
      `${folder}/dev/tools/evidence/mutant_process.ts`,
      `mutants/${name}`,
      target,
      `${MAX_RUNS}`,
      ...seeds,
    ],
    stderr: "inherit",
  }).output();
  if (!success) throw new Error(`Could not simulate the mutant ${name}.`);
  return JSON.parse(new TextDecoder().decode(stdout));
}
