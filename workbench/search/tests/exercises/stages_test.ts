/**
 * Tests that each stage accepts correct programs and rejects wrong ones.
 * Correct programs run all seeds only with `TRIES=all`.
 */
import assert from "node:assert/strict";
import {
  allStages,
  type Figures,
  type Stage,
} from "@glomers/maelstrom/exercises";
import { type Program } from "@glomers/maelstrom";
import {
  checkStage,
  MAX_TRACED_SEEDS,
  stageRun,
} from "../../exercises/check_stage.ts";
import { type StageResult } from "../../exercises/stage_result.ts";
import { type Verdict } from "../../verdict.ts";
import { tries, TRIES_ALL } from "@glomers/test-support";
import { correctAnswers, wrongAnswers } from "./answers/answers.ts";
import { programAt, runnerOf, stageNamed } from "./runner.ts";

const PROGRAM = "node.ts";

/** Stages with limits measure a large cluster, which takes seconds. */
const isSkipped = (stage: Stage): boolean =>
  stage.benchmark.limits !== undefined && !TRIES_ALL;

function check(stage: Stage, program: Program): Promise<StageResult> {
  return checkStage({ ...stage, seeds: tries(stage.seeds) }, {
    program: PROGRAM,
    runner: runnerOf(program),
  });
}

function assertPassed({ status, first, figures }: StageResult): void {
  const reason = first?.verdict.explanation.join("\n");
  assert.equal(status, "passed", reason ?? JSON.stringify(figures));
}

/** Returns the first failure among the seeds that even executables run. */
async function firstFailure(stage: Stage, program: Program): Promise<Verdict> {
  const jobs = Array.from(
    { length: Math.min(stage.seeds, MAX_TRACED_SEEDS) },
    (_, index) => ({ run: stageRun(stage, PROGRAM, `${index + 1}`) }),
  );
  for await (const [, verdict] of runnerOf(program).all(jobs)) {
    if (verdict.valid !== true) return verdict;
  }
  assert.fail(`all ${jobs.length} seeds passed`);
}

/** Checks that figures agree to the one decimal place that a stage lists. */
function assertFigures(measured: Figures, listed: Figures): void {
  const tolerance = 0.051;
  for (const name of ["msgsPerOp", "median", "max"] as const) {
    assert.ok(
      Math.abs(measured[name] - listed[name]) <= tolerance,
      `update benchmark.reference to ${JSON.stringify(measured)}`,
    );
  }
}

for (const { exercise, stage } of allStages) {
  Deno.test(`stage ${stage.id}: the starter fails`, async () => {
    const starter = await programAt(exercise.starter);
    const { explanation } = await firstFailure(stage, starter);
    assert.notDeepEqual(explanation, []);
  });

  Deno.test(`stage ${stage.id}: the reference passes with its figures`, {
    ignore: isSkipped(stage),
  }, async () => {
    const result = await check(stage, await programAt(exercise.solution));
    assertPassed(result);
    assertFigures(result.figures!, stage.benchmark.reference);
  });
}

for (const { stages, name, program } of correctAnswers) {
  for (const stage of stages.map(stageNamed)) {
    Deno.test(`stage ${stage.id}: "${name}" passes`, {
      ignore: isSkipped(stage),
    }, async () => assertPassed(await check(stage, program)));
  }
}

for (const answer of wrongAnswers) {
  for (const stage of answer.stages.map(stageNamed)) {
    Deno.test(`stage ${stage.id}: "${answer.name}" fails`, {
      ignore: isSkipped(stage),
    }, async () => {
      if ("anomaly" in answer) {
        const { kinds } = await firstFailure(stage, answer.program);
        assert.match(kinds.join(), answer.anomaly);
      } else {
        const { status, exceeded } = await check(stage, answer.program);
        assert.equal(status, "failed");
        assert.deepEqual(exceeded, answer.exceeded);
      }
    });
  }
}
