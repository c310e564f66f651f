/**
 * Runs the checks of stages in the test's own process.
 *
 * @module
 */
import { findStage, type Stage } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import { simulate } from "@glomers/cluster/run";
import { figuresOfRun } from "../../run_figures.ts";
import { inOrder, type Seeds } from "../../seeds.ts";
import { failsStage, seedCount } from "../../exercises/check_stage.ts";
import { stageJob } from "../../exercises/stage_jobs.ts";
import { type SeedJob, type Verdict, verdictOf } from "../../verdict.ts";

/** Returns a runner that ignores each job's path and simulates `program`. */
export function runnerOf(program: Program): Seeds {
  async function run(job: SeedJob): Promise<Verdict> {
    const simulation = await simulate(job.run, program, {
      faultPlan: job.faultPlan,
    });
    return {
      ...verdictOf(simulation),
      figures: job.want === "figures" ? figuresOfRun(simulation) : undefined,
    };
  }
  return { all: (jobs) => inOrder(jobs, run, 1) };
}

/** Imports a program by its path from the project root. */
export async function programAt(path: string): Promise<Program> {
  return (await import(`../../../../${path}`)).default;
}

export function stageNamed(id: string): Stage {
  const found = findStage(id);
  if (found === undefined) throw new RangeError(`unknown stage ${id}`);
  return found.stage;
}

/**
 * Returns the verdict of a stage's first failing run, if there is one.
 *
 * @param count the number of runs; by default, those that even executables get
 */
export async function firstFailure(
  stage: Stage,
  program: Program,
  count: number = seedCount(stage, true),
): Promise<Verdict | undefined> {
  const jobs = Array.from({ length: count }, (_, index) => ({
    ...stageJob(stage, "node.ts", index + 1),
    number: index + 1,
  }));
  for await (const [{ number }, verdict] of runnerOf(program).all(jobs)) {
    if (failsStage(verdict, number)) return verdict;
  }
  return undefined;
}
