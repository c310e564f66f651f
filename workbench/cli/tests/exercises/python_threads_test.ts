/** The races between Python's threads that the check of a stage finds. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { findStage } from "@glomers/exercises";
import { checkStage } from "@glomers/search/exercises";
import { SeedPool } from "@glomers/search/pool";
import { Learner } from "@glomers/test-support/system";
import { fixture } from "./templates/project.ts";
import { needs } from "@glomers/test-support";

const LOCKED = Deno.readTextFileSync(fixture("solutions/python/locked.py"));
const WITH_GAPS = LOCKED.replaceAll("# gap", "lock.release(); lock.acquire()");
const WITH_QUEUE = LOCKED
  .replace("import sys", "import queue, sys")
  .replace("state = {}", "state, keys = {}, queue.Queue()")
  .replace("with lock:", "if True:")
  .replace("# gap", "keys.put(key)");

Deno.test(
  "a stage switches Python's threads",
  needs("python3", "slow"),
  async (t) => {
    using learner = new Learner("python");
    await using runner = new SeedPool({
      programs: [],
      tracesExecutables: true,
      size: 1,
      timeout: 60,
    });
    const check = (source: string, stage: string) => {
      learner.write("echo.py", source);
      return checkStage(findStage(stage)!.stage, {
        program: join(learner.root, "echo.py"),
        isExecutable: true,
        host: "python",
        level: "strict",
        runner,
        stopAtFirstFailure: true,
        reduce: (failure) => Promise.resolve({ ...failure, runs: 0 }),
      });
    };
    /** Asserts that a run fails repeatably, and only because of the switches. */
    const assertRaces = async (source: string, stage: string) => {
      const { first } = await check(source, stage);
      assert.ok(first);
      const { run, verdict } = first;
      assert.equal((await runner.run({ run })).hash, verdict.hash);
      const plain = await runner.run({ run: { ...run, switchAtLocks: false } });
      assert.notEqual(plain.valid, false, plain.explanation.join("\n"));
    };

    for (const stage of ["3a", "6a", "7a"]) {
      await t.step(`at locks in ${stage}`, () => assertRaces(WITH_GAPS, stage));
    }
    await t.step("at queues", () => assertRaces(WITH_QUEUE, "2"));
    await t.step("without failing a correct answer", async () => {
      assert.equal((await check(LOCKED, "3a")).status, "passed");
    });
  },
);
