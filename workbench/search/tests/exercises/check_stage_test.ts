/** Tests the procedure that checks a stage. */
import assert from "node:assert/strict";
import { type Stage } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import {
  checkStage,
  runFlyIoTest,
  seedCount,
  STAGE_SHRINK_RUNS,
  type StageCheckOptions,
  TRACED_STAGE_SHRINK_RUNS,
} from "../../exercises/check_stage.ts";
import { type StageResult } from "../../exercises/stage_result.ts";
import { inOrder, type Seeds } from "../../seeds.ts";
import { abortedVerdict, type SeedJob, type Verdict } from "../../verdict.ts";
import { floodGrid, retryFor } from "./answers/broadcast.ts";
import { programAt, runnerOf, stageNamed } from "./runner.ts";
import { needs } from "@glomers/test-support";

const fewSeeds = (id: string): Stage => ({ ...stageNamed(id), seeds: 3 });

function check(
  stage: Stage,
  program: Program,
  options: Partial<StageCheckOptions> = {},
): Promise<StageResult> {
  const runner = runnerOf(program);
  return checkStage(stage, { program: "node.ts", runner, ...options });
}

async function flyIoStatus(stage: Stage, program: Program) {
  const options = { program: "node.ts", runner: runnerOf(program) };
  return (await runFlyIoTest(stage, options))["fly.io"]?.status;
}

const statusesOf = ({ seeds }: StageResult) =>
  seeds.map(({ status }) => status);

Deno.test("checkStage: a passing check reports each phase", async () => {
  const phases = new Set<string>();
  const result = await check(fewSeeds("3b"), floodGrid(1), {
    onProgress: ({ status }) => phases.add(status),
  });
  assert.deepEqual([...phases], ["running", "measuring", "passed"]);
  assert.deepEqual(statusesOf(result), ["passed", "passed", "passed"]);
});

Deno.test("checkStage: the first failure is shrunk", async () => {
  const result = await check(fewSeeds("3c"), floodGrid(5), {
    stopAtFirstFailure: true,
  });
  assert.equal(result.status, "failed");
  assert.deepEqual(statusesOf(result), ["passed", "passed", "failed"]);
  assert.equal(result.figures, undefined);
  const { run, verdict } = result.smallest!;
  assert.equal(run.nodeIds.length, 2);
  assert.ok((run.keepOps?.length ?? verdict.mainOperations) <= 2);
});

Deno.test("checkStage: an unknown verdict fails and is not shrunk", async () => {
  const starter = await programAt("exercises/starters/lin_kv.ts");
  const result = await check(fewSeeds("7a"), starter);
  assert.equal(result.status, "failed");
  assert.equal(statusesOf(result)[0], "failed");
  assert.equal(result.first?.verdict.valid, "unknown");
  assert.equal(result.smallest, result.first);
  assert.match(
    JSON.stringify(result.first.verdict.findings),
    /not implemented/,
  );
});

Deno.test("checkStage: a node that never acknowledges fails", async () => {
  const silent: Program = (node) =>
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages: [] }),
      broadcast: () => new Promise(() => {}),
    });
  assert.equal((await check(fewSeeds("3c"), silent)).status, "failed");
});

Deno.test("checkStage: a figure that equals its limit fails", async () => {
  const result = await checkWithMedians(400, 400, 400);
  assert.equal(result.status, "failed");
  assert.deepEqual(result.exceeded, ["median"]);
});

Deno.test(
  "checkStage: an invalid benchmark run fails",
  needs("slow"),
  async () => {
    const { benchmark } = stageNamed("3b");
    const neverForwards = floodGrid(0);
    const result = await check({ ...fewSeeds("3a"), benchmark }, neverForwards);
    assert.equal(result.status, "failed");
    assert.deepEqual(statusesOf(result), ["passed", "passed", "passed"]);
    assert.equal(result.first?.verdict.valid, false);
  },
);

Deno.test(
  "checkStage: seeds and shrinking have budgets",
  needs("slow"),
  async () => {
    const stage = stageNamed("3c");
    const failure: Verdict = {
      ...abortedVerdict("test"),
      isAborted: false,
      mainOperations: 1000,
    };
    const success: Verdict = { ...failure, valid: true, kinds: [] };
    async function countRuns(isExecutable: boolean): Promise<number> {
      let runs = 0;
      // Only the original run fails, so shrinking tries every candidate.
      let original: string | undefined;
      const run = (job: SeedJob) => {
        runs++;
        const text = JSON.stringify(job.run);
        return Promise.resolve(
          text === (original ??= text) ? failure : success,
        );
      };
      const runner: Seeds = { all: (jobs) => inOrder(jobs, run, 1) };
      await checkStage(stage, { program: "node", isExecutable, runner });
      return runs;
    }
    for (
      const [isExecutable, budget] of [[false, STAGE_SHRINK_RUNS], [
        true,
        TRACED_STAGE_SHRINK_RUNS,
      ]] as const
    ) {
      const spent = await countRuns(isExecutable) -
        seedCount(stage, isExecutable);
      assert.ok(budget / 2 < spent && spent <= budget, `${spent} of ${budget}`);
    }
  },
);

Deno.test("checkStage: an aborted check rejects", async () => {
  const controller = new AbortController();
  await assert.rejects(
    check(fewSeeds("3c"), floodGrid(0), {
      signal: controller.signal,
      onProgress({ status }) {
        if (status === "shrinking") controller.abort();
      },
    }),
    { name: "AbortError" },
  );
});

Deno.test(
  "checkStage: fly.io's test accepts some programs that fail the stage",
  needs("slow"),
  async () => {
    const neverReplicates = await programAt("lessons/txn/your_own.ts");
    const { status } = await check(fewSeeds("6b"), neverReplicates);
    assert.equal(status, "failed");
    assert.equal(await flyIoStatus(fewSeeds("6b"), neverReplicates), "passed");
    assert.equal(await flyIoStatus(fewSeeds("3c"), floodGrid(0)), "failed");
  },
);

Deno.test("checkStage: a passing check keeps the notes about ignored replies", async () => {
  const replyNotes = ["n0 replied twice"];
  const runner: Seeds = {
    async *all(jobs) {
      for await (const [job, verdict] of runnerOf(floodGrid(1)).all(jobs)) {
        yield [job, { ...verdict, replyNotes }];
      }
    },
  };
  const result = await checkStage(fewSeeds("3b"), {
    program: "node.ts",
    runner,
  });
  assert.deepEqual([result.status, result.notes], ["passed", replyNotes]);
});

Deno.test("checkStage: fly.io's test of 3c rejects a node that never retries", async () => {
  assert.equal(await flyIoStatus(fewSeeds("3c"), floodGrid(1)), "failed");
});

Deno.test("checkStage: a limit that fly.io lacks does not apply at its level", async () => {
  const stage = fewSeeds("3b");
  const benchmark = { ...stage.benchmark, limits: { msgsPerOp: 1 } };
  const limited = { ...stage, benchmark };
  const { outcomes } = await check(limited, floodGrid(1));
  assert.deepEqual(Object.keys(outcomes), ["strict"]);
  assert.equal(outcomes.strict?.status, "failed");
  assert.equal(await flyIoStatus(limited, floodGrid(1)), "passed");
});

Deno.test("checkStage: a language has the same runs and faults on every host", async () => {
  const verdict = {
    valid: true,
    asMaelstrom: { valid: true },
    figures: { msgsPerOp: 0, median: 0, max: 0 },
  } as object as Verdict;
  async function jobsOf(
    options: Partial<StageCheckOptions>,
  ): Promise<object[]> {
    const seen: object[] = [];
    const runner: Seeds = {
      async *all(jobs) {
        for (const job of jobs) {
          seen.push([{ ...job.run, isExecutable: undefined }, job.faultPlan]);
          yield [job, verdict];
        }
      },
    };
    await checkStage(stageNamed("3d"), { program: "node", runner, ...options });
    return seen;
  }
  for (const level of ["strict", "fly.io"] as const) {
    assert.deepEqual(
      await jobsOf({ level, hasFewerRuns: true }),
      await jobsOf({ level, isExecutable: true }),
    );
  }
});

/** Checks an executable whose successive runs of 3d have the given medians. */
function checkWithMedians(...medians: number[]): Promise<StageResult> {
  const run = () => {
    const median = medians.shift() ?? assert.fail("too many runs");
    const figures = { msgsPerOp: 1, stable: { median, max: 0 } };
    return Promise.resolve(
      { valid: true, asMaelstrom: { valid: true }, figures } as Verdict,
    );
  };
  return checkStage(stageNamed("3d"), {
    program: "node",
    isExecutable: true,
    level: "fly.io",
    runner: { all: (jobs) => inOrder(jobs, run, 1) },
  });
}

for (
  const [medians, status, median, isClose] of [
    [[200], "passed", 200, false],
    [[700], "failed", 700, false],
    [[390, 370, 380], "passed", 380, false],
    [[390, 420, 410, 430], "failed", 415, true],
    [[410, 390, 420, 380, 370], "passed", 390, true],
  ] as const
) {
  Deno.test(`checkStage: runs with the medians ${medians} have ${status} at a limit of 400`, async () => {
    const result = await checkWithMedians(...medians);
    assert.deepEqual([result.status, result.figures?.median], [status, median]);
    assert.equal(result.range?.runs ?? 1, medians.length);
    assert.equal(result.range?.high.median ?? median, Math.max(...medians));
    const { reason = "" } = result.outcomes["fly.io"]!;
    assert.equal(reason.includes("either way"), isClose);
    assert.equal(reason.includes(`${median} ms`), status === "failed");
  });
}

Deno.test(
  "checkStage: fly.io's test has a long partition, but none that Maelstrom cannot draw",
  needs("slow"),
  async () => {
    for (
      const [seconds, expected] of [[17, "failed"], [21, "passed"]] as const
    ) {
      const { status } = await check(stageNamed("3c"), retryFor(seconds), {
        level: "fly.io",
        stopAtFirstFailure: true,
        reduce: (failure) => Promise.resolve({ ...failure, runs: 0 }),
      });
      assert.equal(status, expected);
    }
  },
);
