/**
 * Tests that each stage accepts correct programs and rejects the starters and
 * the answers that exceed its limits.
 */
import assert from "node:assert/strict";
import { allStages, type Figures, type Stage } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import { checkStage } from "../../exercises/check_stage.ts";
import { EXTREMES } from "../../exercises/stage_jobs.ts";
import { type StageResult } from "../../exercises/stage_result.ts";
import { needs, pairedWith, triedOf, tries } from "@glomers/test-support";
import { correctAnswers, wrongAnswers } from "./answers/answers.ts";
import {
  cachingRunnerOf,
  firstFailure,
  isLong,
  programAt,
  stageNamed,
} from "./runner.ts";

const PROGRAM = "node.ts";

function check(stage: Stage, program: Program): Promise<StageResult> {
  return checkStage({
    ...stage,
    seeds: Math.min(stage.seeds, EXTREMES + tries(stage.seeds)),
  }, {
    program: PROGRAM,
    runner: cachingRunnerOf(program),
  });
}

function assertPassed({ status, first, figures }: StageResult): void {
  const reason = first?.verdict.explanation.join("\n");
  assert.equal(status, "passed", reason ?? JSON.stringify(figures));
}

/** Checks that figures agree to the decimal places that a stage lists. */
function assertFigures(measured: Figures, listed: Figures): void {
  const tolerances = { msgsPerOp: 0.0051, median: 0.051, max: 0.051 };
  for (const name of ["msgsPerOp", "median", "max"] as const) {
    assert.ok(
      Math.abs(measured[name] - listed[name]) <= tolerances[name],
      `update benchmark.reference to ${JSON.stringify(measured)}`,
    );
  }
}

for (const { exercise, stage } of allStages) {
  Deno.test(`stage ${stage.id}: the starter fails`, async () => {
    const starter = await programAt(exercise.starter);
    assert.ok((await firstFailure(stage, starter))?.verdict.explanation.length);
  });

  Deno.test(
    `stage ${stage.id}: the reference passes with its figures`,
    needs(isLong(stage) && "slow"),
    async () => {
      const result = await check(stage, await programAt(exercise.solution));
      assertPassed(result);
      assertFigures(result.figures!, stage.benchmark.reference);
    },
  );
}

for (const [i, answer] of correctAnswers.entries()) {
  const { stages, name, program } = answer;
  const isSampled = triedOf(correctAnswers).includes(answer);
  for (const stage of pairedWith(i, stages).map(stageNamed)) {
    Deno.test(
      `stage ${stage.id}: "${name}" passes`,
      // A pass takes all of a stage's runs, which are long in 3c.
      needs((!isSampled || isLong(stage) || stage.id === "3c") && "slow"),
      async () => assertPassed(await check(stage, program)),
    );
  }
}

for (const answer of wrongAnswers.filter((answer) => "exceeded" in answer)) {
  for (const stage of answer.stages.map(stageNamed)) {
    Deno.test(
      `stage ${stage.id}: "${answer.name}" fails`,
      needs("slow"),
      async () => {
        const { status, exceeded } = await check(stage, answer.program);
        assert.equal(status, "failed");
        assert.deepEqual(exceeded, answer.exceeded);
      },
    );
  }
}
