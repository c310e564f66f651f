/** Tests that the exercises agree with fly.io's challenges and the lessons. */
import assert from "node:assert/strict";
import { allStages, exercises, findStage, nextStage } from "@glomers/exercises";
import { lessons } from "@glomers/lessons";
import { workloads } from "@glomers/maelstrom";
import { parseRun, type SimulatedRun } from "@glomers/cluster/options";
import {
  challenges,
  runArguments,
  select,
  targetsOf,
} from "@glomers/cluster/workloads";

const PROGRAM = "node.ts";
const SEED = "1";

const flyStages = challenges.filter(({ onlyNamed }) => !onlyNamed)
  .flatMap(({ id, also = [] }) => [id, ...also]);

const runOf = (words: readonly string[]): SimulatedRun =>
  parseRun([...words, "--program", PROGRAM, "--seed", SEED]);

const flyRun = (id: string): SimulatedRun =>
  runOf(runArguments(select([id])[0], "full"));

Deno.test("exercises: the stages begin with fly.io's, in order", () => {
  const ids = allStages.map(({ stage }) => stage.id);
  assert.deepEqual(ids.slice(0, flyStages.length), flyStages);
  assert.equal(new Set(ids).size, ids.length);
});

Deno.test("exercises: stages are found by ID and follow each other", () => {
  assert.equal(findStage("3c")?.exercise.id, "broadcast");
  assert.equal(nextStage("3e")?.stage.id, "4");
  assert.equal(nextStage(allStages.at(-1)!.stage.id), undefined);
  assert.equal(findStage("3"), undefined);
  assert.equal(nextStage("3"), undefined);
});

Deno.test("exercises: a stage has fly.io's cluster, faults and limits", () => {
  for (const id of flyStages) {
    const { claims, benchmark } = findStage(id)!.stage;
    const fly = flyRun(id);
    const run = runOf(claims.split(" "));
    const measured = runOf(benchmark.flags.split(" "));
    assert.deepEqual(run.nemesis, fly.nemesis, id);
    assert.deepEqual(measured.nemesis, [], id);
    for (
      const key of [
        "workload",
        "nodeIds",
        "availability",
        "pLoss",
        "pDuplicate",
        "clockSkewMs",
      ] as const
    ) {
      assert.deepEqual(
        [run[key], measured[key]],
        [fly[key], fly[key]],
        `${id}: ${key}`,
      );
    }
    assert.deepEqual(benchmark.limits, targetsOf(id), id);
    if (benchmark.limits !== undefined) assert.deepEqual(measured, fly, id);
  }
});

Deno.test("exercises: a stage describes every request and its reply", () => {
  for (const { stage } of allStages) {
    const { workload } = runOf(stage.claims.split(" "));
    assert.deepEqual(
      stage.requests.map(({ type }) => type).toSorted(),
      Object.keys(workloads[workload as keyof typeof workloads]).toSorted(),
    );
    for (const { type, description } of stage.requests) {
      assert.ok(description.includes(`${type}_ok`), `${stage.id}: ${type}`);
    }
  }
});

Deno.test("exercises: the first hint is a question", () => {
  for (const { stage } of allStages) assert.match(stage.hints[0], /\?$/);
});

Deno.test("exercises: every exercise names an existing lesson", () => {
  const ids = lessons.map(({ id }) => id);
  assert.deepEqual(exercises.filter(({ lesson }) => !ids.includes(lesson)), []);
});
