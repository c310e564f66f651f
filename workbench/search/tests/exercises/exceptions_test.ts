/** Tests that a programming error fails a stage whose histories are valid. */
import assert from "node:assert/strict";
import { parseRun, wordsFor } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { ErrorCode, type Program, RpcError } from "@glomers/maelstrom";
import { checkStage, runFlyIoTest } from "../../exercises/check_stage.ts";
import { stageJob } from "../../exercises/stage_jobs.ts";
import { verdictOf } from "../../verdict.ts";
import { firstFailure, runnerOf, stageNamed } from "./runner.ts";

const stage = { ...stageNamed("1"), seeds: 2 };

const throwing = (error: unknown): Program => (node) => {
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  node.after(1, () => {
    throw error;
  });
};

Deno.test("exceptions: a bug fails a stage and its replay, but not fly.io's test", async () => {
  for (const error of [new TypeError("a bug"), "a string"]) {
    const program = throwing(error);
    const options = { program: "node.ts", runner: runnerOf(program) };
    const { status, smallest } = await checkStage(stage, options);
    const { "fly.io": flyIo } = await runFlyIoTest(stage, options);
    assert.deepEqual([status, flyIo?.status], ["failed", "passed"]);
    const replay = await simulate(parseRun(wordsFor(smallest!.run)), program);
    assert.deepEqual(verdictOf(replay).kinds, ["exception"]);
  }
});

Deno.test("exceptions: an unhandled timeout does not fail a stage", async () => {
  const program = throwing(new RpcError(ErrorCode.timeout, "no reply"));
  assert.equal(await firstFailure(stage, program), undefined);
});

Deno.test("exceptions: outside a stage, they are only counted", async () => {
  const run = { ...stageJob(stage, "node.ts", 1).run, failOnException: false };
  const { valid, uncaughtExceptions } = verdictOf(
    await simulate(run, throwing(new TypeError("a bug"))),
  );
  assert.deepEqual([valid, uncaughtExceptions], [true, run.nodeIds.length]);
});
