/**
 * Tests that each stage accepts correct programs and rejects wrong ones.
 * All answers and all seeds are tried only with `TRIES=all`.
 */
import assert from "node:assert/strict";
import { allStages, type Figures, type Stage } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import { checkStage } from "../../exercises/check_stage.ts";
import { EXTREMES } from "../../exercises/stage_jobs.ts";
import { type StageResult } from "../../exercises/stage_result.ts";
import { needs, sized, triedOf, tries } from "@glomers/test-support";
import {
  correctAnswers,
  type WrongAnswer,
  wrongAnswers,
} from "./answers/answers.ts";
import {
  cachingRunnerOf,
  firstFailure,
  programAt,
  stageNamed,
} from "./runner.ts";

const PROGRAM = "node.ts";

/** Stages with limits measure a large cluster, and 7b has long runs. */
const isLong = (stage: Stage): boolean =>
  stage.benchmark.limits !== undefined || stage.id === "7b";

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
    assert.ok((await firstFailure(stage, starter))?.explanation.length);
  });

  Deno.test(
    `stage ${stage.id}: the reference passes with its figures`,
    needs(isLong(stage) && "TRIES=all"),
    async () => {
      const result = await check(stage, await programAt(exercise.solution));
      assertPassed(result);
      assertFigures(result.figures!, stage.benchmark.reference);
    },
  );
}

/** Returns the stages with which to test an answer. */
const stagesOf = (ids: readonly string[]): Stage[] =>
  ids.slice(0, sized({ quick: 1, full: Infinity })).map(stageNamed);

/** Returns an answer's position among those with the same first stage. */
const rankOf = (answer: WrongAnswer): number =>
  wrongAnswers.filter(({ stages }) => stages[0] === answer.stages[0]).indexOf(
    answer,
  );

/** The number of wrong answers to each stage that the quick tests try. */
const QUICK_WRONG_ANSWERS = 4;

for (const answer of correctAnswers) {
  const { stages, name, program } = answer;
  const isSampled = triedOf(correctAnswers).includes(answer);
  for (const stage of stagesOf(stages)) {
    Deno.test(
      `stage ${stage.id}: "${name}" passes`,
      // A pass takes all of a stage's runs, which are long in 3c.
      needs((!isSampled || isLong(stage) || stage.id === "3c") && "TRIES=all"),
      async () => assertPassed(await check(stage, program)),
    );
  }
}

for (const answer of wrongAnswers) {
  const isSampled = rankOf(answer) < QUICK_WRONG_ANSWERS;
  for (const stage of stagesOf(answer.stages)) {
    Deno.test(
      `stage ${stage.id}: "${answer.name}" fails`,
      needs((!isSampled || isLong(stage)) && "TRIES=all"),
      async () => {
        if ("anomaly" in answer) {
          const failure = await firstFailure(
            stage,
            answer.program,
            answer.isRare ? stage.seeds : undefined,
          );
          assert.match(failure?.kinds.join() ?? "passed", answer.anomaly);
        } else {
          const { status, exceeded } = await check(stage, answer.program);
          assert.equal(status, "failed");
          assert.deepEqual(exceeded, answer.exceeded);
        }
      },
    );
  }
}
