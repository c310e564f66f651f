/**
 * Verifies the findings of broken nodes and lesson programs under varied
 * faults.
 *
 * @module
 */
import { lessons } from "@glomers/lessons";
import { caseName } from "../../tests/corpus/case_name.ts";
import { type RunCase, runCase } from "@glomers/test-support/runs";
import { brokenNodeCases } from "../../tests/corpus/runs.ts";
import { type Tally, verifyRun } from "./tally.ts";

/**
 * The faults that are added to a program's own flags, one entry for each seed.
 */
const FAULTS: readonly string[] = [
  "",
  "--nemesis partition --nemesis-interval 1",
  "--p-loss 0.1",
  "--nemesis kill --nemesis-interval 1",
  "--p-duplicate 0.2 --latency 50 --latency-dist exponential",
  "--nemesis pause --nemesis-interval 1",
  "--nemesis partition,pause,kill --nemesis-interval 1 --p-loss 0.05 " +
  "--p-duplicate 0.05 --latency 20 --latency-dist exponential",
];

/** A case for each claim of a lesson, including those about valid runs. */
const lessonPrograms: readonly RunCase[] = lessons.flatMap((lesson) =>
  lesson.steps.flatMap((step) => {
    return step.claims.map(({ flags, program = step.program }, index) =>
      runCase(
        caseName("lessons", `${lesson.id} ${step.id} claim ${index + 1}`),
        flags,
        async () =>
          (await import(new URL(`../../../${program}`, import.meta.url).href))
            .default,
      )
    );
  })
);

export const programs: readonly RunCase[] = [
  ...brokenNodeCases,
  ...lessonPrograms,
];

/** Yields the tally of each run. */
export async function* verifyPrograms(
  selected: readonly RunCase[],
  seedCount: number,
): AsyncGenerator<Tally> {
  for (const program of selected) {
    // The offset makes even a single seed cover all faults across the programs.
    const offset = programs.indexOf(program);
    for (let seed = 1; seed <= seedCount; seed++) {
      const faults = FAULTS[(offset + seed) % FAULTS.length];
      yield await verifyRun(program, `evidence/${seed}`, faults);
    }
  }
}
