/**
 * Verifies that the fuzzer catches each mutant, and that its findings are true.
 * The solution itself must pass the same run, so each run is also a regression
 * test that needs no search.
 *
 * @module
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  fuzz,
  isFailure,
  type SearchSpace,
  withScript,
} from "@glomers/search/fuzz";
import { completeRun, sequentialRunner } from "@glomers/test-support/runs";
import { entriesOf } from "../mutants.ts";
import { type Bug } from "../mutants/bug.ts";
import { PROGRAM_SOURCES, ProjectCopy, root } from "../mutants/planting.ts";
import { searchSpaceOfTarget } from "../targets.ts";
import { emptyTally, failedTally, type Tally, verifyRun } from "./tally.ts";
import { type Program } from "@glomers/maelstrom";

/** The number of runs in one search. */
const MAX_RUNS = 60;

/**
 * Yields the tally of each failure. The first seed must catch its mutant, and
 * starts at the run that is recorded to do so. Further seeds may miss it.
 */
export async function* verifyMutants(
  mutants: readonly Bug[],
  seedCount: number,
): AsyncGenerator<Tally> {
  const page = await Deno.readTextFile(`${root}/docs/data/mutants.md`);
  const entries = entriesOf(page);
  for (const mutant of mutants.filter(({ needsWatchdog }) => !needsWatchdog)) {
    const { name, beyondClaims } = mutant;
    // Modules are cached by their paths, so each mutant needs a folder of its own.
    await using copy = await ProjectCopy.create(PROGRAM_SOURCES);
    await copy.plant(mutant);
    const first = detectingRun(entries.get(name) ?? "");
    yield await verifySearch(mutant, copy.folder, name, first) ?? failedTally(
      `mutants/${name}`,
      `None of ${MAX_RUNS} runs from run ${first} fails with a path. If another run ` +
        `catches the mutant now, record that with: ./run.sh mutants --update ${name}`,
    );
    // Beyond its claims, the solution fails on some seeds too.
    if (beyondClaims !== undefined) continue;
    for (let i = 1; i < seedCount; i++) {
      yield await verifySearch(mutant, copy.folder, `${name}-${i}`, 1) ??
        emptyTally();
    }
  }
}

/**
 * Returns the number of the run that is known to detect a mutant, or else 1.
 */
function detectingRun(entry: string): number {
  return Number(/^\S+ +run +(\d+)/.exec(entry)?.[1] ?? 1);
}

/** Imports a program with its own library's `Node`, which may contain the bug. */
async function programOf(
  { base }: SearchSpace,
  project: string,
): Promise<Program> {
  const { default: program } = await import(pathToFileURL(base.program).href);
  const { Node } = await import(
    pathToFileURL(join(project, "lib/maelstrom.ts")).href
  );
  return Object.assign(program, { Node });
}

/** Fuzzes a planted mutant, and verifies the first failure if there is one. */
async function verifySearch(
  mutant: Bug,
  folder: string,
  seed: string,
  firstRun: number,
): Promise<Tally | undefined> {
  const name = `mutants/${mutant.name}`;
  const [space, original] = [folder, root].map((project) =>
    searchSpaceOfTarget(mutant.target, project, seed, mutant.beyondClaims)
  );
  const program = await programOf(space, folder);
  // With a size of 0, no run is started ahead of the failure.
  const runner = sequentialRunner(program, 0);
  const mayStart = (number: number) => number < firstRun + MAX_RUNS;
  for await (
    const { job, verdict } of fuzz(space, runner, mayStart, firstRun)
  ) {
    if (!isFailure(verdict)) continue;
    const solution = await programOf(original, root);
    const control = await sequentialRunner(solution).run(job);
    if (isFailure(control)) {
      return failedTally(
        `${name} --seed ${job.run.seed}`,
        "The solution fails this run even without the bug:",
        ...control.explanation,
      );
    }
    const options = withScript({ run: job.run, verdict });
    const tally = await verifyRun({
      kind: "run",
      name,
      load: () => program,
      run: () => completeRun(options, program),
    }, seed);
    // If this run was too long for a path, a later failure must have one.
    if (tally.paths > 0 || tally.failures.length > 0) return tally;
  }
  return undefined;
}
