/**
 * Tests that a stage's shrunk run still shows the mistake of the program. All
 * wrong answers are tried only with `TRIES=all`.
 */
import assert from "node:assert/strict";
import { type Program } from "@glomers/maelstrom";
import { findStage } from "@glomers/exercises";
import { checkStage, failsStage } from "../../exercises/check_stage.ts";
import { EXTREMES } from "../../exercises/stage_jobs.ts";
import { reduceFailure, sizeOfFailure } from "../../reduce_failure.ts";
import { runOne } from "../../seeds.ts";
import { wrongAnswers } from "./answers/answers.ts";
import { cachingRunnerOf, programAt, runnerOf } from "./runner.ts";
import { needs, sized } from "@glomers/test-support";

/** A smaller budget than a stage's, because there are so many answers. */
const RUNS = sized({ quick: 40, full: 200 });

// As in `simulate`, a wrong answer's unhandled rejection ends only its handler.
addEventListener("unhandledrejection", (event) => event.preventDefault());

async function assertSameFailure(id: string, program: Program): Promise<void> {
  const { exercise, stage } = findStage(id) ?? assert.fail(id);
  const { first, smallest } = await checkStage(stage, {
    program: "node.ts",
    runner: cachingRunnerOf(program),
    level: "strict",
    stopAtFirstFailure: true,
    reduce: (found) => reduceFailure(found, runnerOf(program), { runs: RUNS }),
  });
  assert.ok(first && smallest);
  const { run } = smallest;
  const replay = await runOne(runnerOf(program), { run });
  assert.equal(replay?.findings[0].type, first.verdict.findings[0].type);

  const solution = await programAt(exercise.solution);
  const reference = await runOne(runnerOf(solution), { run }) ?? assert.fail();
  assert.notEqual(reference.valid, false, reference.explanation.join("\n"));
  // Reads alone can expose a mistake, but they prove no program right.
  const hasOnlyReads = sizeOfFailure(smallest).operations === 0 ||
    reference.findings[0]?.type === "empty-transaction-graph";
  if (hasOnlyReads) return;
  // Unlike the calm run, a shrunk run need not have every type of request.
  assert.ok(!failsStage(reference, EXTREMES), reference.explanation.join("\n"));
}

for (const answer of wrongAnswers.filter((answer) => "anomaly" in answer)) {
  const { stages: [id], name, program } = answer;
  Deno.test(
    `stage ${id}: the reference passes the shrunk run of "${name}"`,
    needs(id !== "3b" && "TRIES=all"),
    () => assertSameFailure(id, program),
  );
}
