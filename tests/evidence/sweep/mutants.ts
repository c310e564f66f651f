/**
 * Verifies the findings of the mutants that can be simulated.
 *
 * @module
 */
import { entriesOf } from "../../../tools/mutants.ts";
import { type Mutant } from "../../../tools/mutants/list.ts";
import { mutate, plant, root } from "../../../tools/mutants/planting.ts";
import { type Tally } from "./tally.ts";

/**
 * Yields the tally of each mutant. All mutants use the same copy of the project
 * in turn, so that it is compiled only once.
 */
export async function* verifyMutants(
  mutants: readonly Mutant[],
  seedCount: number,
): AsyncGenerator<Tally> {
  if (mutants.length === 0) return;
  const page = await Deno.readTextFile(`${root}/docs/data/mutants.md`);
  const entries = entriesOf(page);
  const folder = await Deno.makeTempDir({ prefix: "evidence-" });
  try {
    await plant(mutants[0], folder, ["tests"]);
    for (const mutant of mutants) {
      const { name, file } = mutant;
      const first = detectingSeed(entries.get(name) ?? "");
      const seeds = Array.from(
        { length: seedCount },
        (_, i) => `${name}/${first + i}`,
      );
      const source = await Deno.readTextFile(`${root}/${file}`);
      await Deno.writeTextFile(`${folder}/${file}`, mutate(source, mutant));
      yield await simulateIn(folder, mutant, seeds);
      await Deno.writeTextFile(`${folder}/${file}`, source);
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Returns the number of the seed that is known to detect a mutant, or else 1. */
function detectingSeed(entry: string): number {
  return Number(/^\S+ +seed +(\d+)/.exec(entry)?.[1] ?? 1);
}

async function simulateIn(
  folder: string,
  { name, script, flags }: Mutant,
  seeds: readonly string[],
): Promise<Tally> {
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--allow-all",
      "--frozen",
      `--config=${root}/deno.json`,
      `${folder}/tests/evidence/sweep/mutant_process.ts`,
      `mutants/${name}`,
      script,
      flags,
      ...seeds,
    ],
    stderr: "inherit",
  }).output();
  if (!success) throw new Error(`Could not simulate the mutant ${name}.`);
  return JSON.parse(new TextDecoder().decode(stdout));
}
