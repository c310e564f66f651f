/** Tests the runs of fly.io's test: their rules, their early end and their outcome. */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { json, message, type Program } from "@glomers/maelstrom";
import { needs } from "@glomers/test-support";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { checkStage, runFlyIoTest } from "../../exercises/check_stage.ts";
import { flyIoRuns } from "../../exercises/fly_io.ts";
import {
  describeLevels,
  failed,
  levelOf,
  needsFlyIoTest,
  PASSED,
  undecided,
} from "../../exercises/levels.ts";
import { inOrder, type Seeds } from "../../seeds.ts";
import { abortedVerdict } from "../../verdict.ts";
import { runnerOf, stageNamed } from "./runner.ts";

const pass = message("pass", { message: json });

/** Returns each value twice, which only the strict check forbids. */
const repeating = (forwards: boolean): Program => (node) => {
  const values: unknown[] = [];
  node.on(pass, ({ message }) => void values.push(message));
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values, ...values] }),
    broadcast({ message }) {
      values.push(message);
      for (const peer of forwards ? node.peers : []) {
        node.send(peer, pass({ message }));
      }
      return { type: "broadcast_ok" };
    },
  });
};

Deno.test("fly.io: a failure is found and shrunk by Maelstrom's rules alone", async () => {
  const check = (forwards: boolean) =>
    checkStage(stageNamed("3b"), {
      program: "node.ts",
      runner: runnerOf(repeating(forwards)),
      level: "fly.io",
      stopAtFirstFailure: true,
    });
  assert.deepEqual((await check(true)).outcomes, { "fly.io": PASSED });
  const { first, smallest } = await check(false);
  for (const { verdict: { kinds, findings } } of [first!, smallest!]) {
    assert.deepEqual(kinds, ["lost"]);
    assert.deepEqual([...new Set(findings.map(({ type }) => type))], ["lost"]);
  }
});

Deno.test("fly.io: a certain failure ends the run, and has an ordinary replay", async () => {
  const seeds = new InProcessSeeds();
  const { first, outcomes } = await checkStage(stageNamed("5b"), {
    program: `${INSTALLATION}lessons/kafka/1_each_its_own.ts`,
    runner: seeds,
    level: "fly.io",
    stopsEarly: true,
    reduce: (failure) => Promise.resolve({ ...failure, runs: 0 }),
  });
  assert.equal(outcomes["fly.io"]?.status, "failed");
  const { operations, kinds } = await seeds.run({ run: first!.run });
  assert.ok(operations < 500, `${operations} of 20,000 operations`);
  assert.deepEqual(kinds, first!.verdict.kinds);
});

for (
  const [id, program] of [
    ["2", "unique_ids.ts"],
    ["3c", "broadcast.ts"],
    ["4", "counter.ts"],
    ["5b", "kafka.ts"],
    ["6c", "txn.ts"],
  ]
) {
  Deno.test(
    `fly.io: no prefix of a valid run of ${id} counts as a certain failure`,
    needs("slow"),
    async () => {
      const [whole] = flyIoRuns(stageNamed(id), INSTALLATION + program);
      const { valid, failsAfter } = await new InProcessSeeds().run({
        run: {
          ...whole,
          rate: Math.min(whole.rate, 100),
          maelstromRules: true,
        },
        stopsAtFailure: true,
      });
      assert.deepEqual([valid, failsAfter], [true, undefined]);
    },
  );
}

Deno.test("fly.io: a run that the simulator has to stop decides nothing", async () => {
  const stop = () => Promise.resolve(abortedVerdict("it flooded the network"));
  const runner: Seeds = { all: (jobs) => inOrder(jobs, stop, 1) };
  const outcomes = await runFlyIoTest(stageNamed("3b"), {
    program: "node.ts",
    runner,
  });
  assert.equal(outcomes["fly.io"]?.status, "not decided");
  assert.match(outcomes["fly.io"].reason, /flooded/);
});

Deno.test("fly.io: the test is due after every strict verdict of a stage that has one", () => {
  const strict = failed("A value was lost");
  assert.deepEqual([
    needsFlyIoTest(stageNamed("3b"), { strict }),
    needsFlyIoTest(stageNamed("3b"), { strict: PASSED }),
    needsFlyIoTest(stageNamed("3d"), { strict, "fly.io": strict }),
    needsFlyIoTest(stageNamed("7a"), { strict }),
  ], [true, true, false, false]);
});

Deno.test("fly.io: a test that did not run is never reported as passed or failed", () => {
  for (const id of ["3b", "7a"]) {
    for (const strict of [PASSED, failed("The program cannot run")]) {
      const [, parts] = describeLevels(stageNamed(id), { strict });
      assert.match(parts.join(" "), /^fly\.io's test: not run\./);
    }
  }
});

Deno.test("fly.io: a strict pass counts only if fly.io's test passes too", () => {
  const levels = [
    PASSED,
    failed("An ID is repeated"),
    undecided("It was stopped"),
  ]
    .map((flyIo) => levelOf({ strict: PASSED, "fly.io": flyIo }));
  assert.deepEqual(levels, ["strict", undefined, undefined]);
});
