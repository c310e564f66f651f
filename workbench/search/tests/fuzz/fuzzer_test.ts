import assert from "node:assert/strict";
import { kafka, linKv } from "@glomers/maelstrom/programs";
import { integer, message, type Node, type Program } from "@glomers/maelstrom";
import { afterPromiseJobs } from "@glomers/cluster/simulation";
import { formatFaultScript, parseFaultScript } from "@glomers/cluster/faults";
import { parseSearchSpace } from "../../fuzz/fuzz_flags.ts";
import {
  Fuzzer,
  type FuzzResult,
  isFailure,
  type Strategy,
} from "../../fuzz/fuzzer.ts";
import { minimize } from "../../fuzz/minimize.ts";
import { drawJob } from "../../fuzz/swarm.ts";
import { simulate } from "@glomers/cluster/run";
import { abortedVerdict, type SeedJob, type Verdict } from "../../verdict.ts";
import { sequentialRunner } from "@glomers/test-support/runs";
import { tries } from "@glomers/test-support";

const spaceOf = (flags: string) =>
  parseSearchSpace([
    "--program",
    "node.ts",
    "--seed",
    "test",
    ...flags.split(" "),
  ]);

const search = (
  program: Program,
  flags: string,
  runs: number,
  strategy?: Strategy,
  size?: number,
): Promise<FuzzResult[]> =>
  Array.fromAsync(
    new Fuzzer(spaceOf(flags), strategy).run(
      sequentialRunner(program, size),
      (number) => number <= runs,
    ),
  );

const everything =
  "--p-loss 0.1 --p-duplicate 0.1 --clock-skew 500 --nemesis partition,one-way,pause,kill";

const subjects: readonly [string, Program, string][] = [
  ["Raft", linKv, `--disk --recovers-within 10 ${everything},membership`],
  ["Kafka", kafka, `-w kafka ${everything}`],
];

for (const [name, program, flags] of subjects) {
  Deno.test(`fuzzer: the recorded script reproduces every message of a run of ${name}`, async () => {
    let steps = 0;
    for (let number = 1; number <= tries(100); number++) {
      const { run, faultPlan } = drawJob(
        spaceOf(flags),
        `replay/${number}`,
        2 * number - 1,
        true,
      );
      const live = await simulate(run, program, {
        faultPlan,
        keepJournal: true,
      });
      const script = parseFaultScript(
        formatFaultScript(live.adversary?.steps ?? []),
        run.nodeIds,
      );
      const scripted = { ...run, faultScript: { file: "", steps: script } };
      const replay = await simulate(scripted, program, { keepJournal: true });
      assert.deepEqual(
        [...replay.journal.lines()],
        [...live.journal.lines()],
        run.seed,
      );
      assert.deepEqual(replay.history, live.history);
      assert.deepEqual(replay.script?.skippedSteps ?? [], []);
      steps += script.length;
    }
    assert.ok(steps > 100);
  });
}

const announce = message("announce", { count: integer });

/**
 * Generates IDs from the number of its starts, which it keeps on disk. After
 * 700 ms, it rewrites that file in two steps. A kill between them resets the
 * number.
 */
function racyIds(node: Node): void {
  const disk = node.disk() ?? assert.fail("the node needs a disk");
  let start = 0;
  let count = 0;
  node.onInit(async () => {
    start = (await disk.read("starts"))?.length ?? 0;
    disk.append("starts", new Uint8Array(1));
    await disk.sync("starts");
    node.after(700, async () => {
      await disk.replace("starts", new Uint8Array(0));
      node.send(node.id, announce({ count }));
      await disk.replace("starts", new Uint8Array(start + 1));
    });
  });
  node.on(announce, () => {});
  node.serve("unique-ids", {
    generate: () => ({
      type: "generate_ok",
      id: `${node.id}-${start}-${++count}`,
    }),
  });
}

const racyFlags =
  "-w unique-ids --disk --disk-latency 0.3 --nemesis kill --node-count 2";

Deno.test("fuzzer: aimed faults hit a window of under 1 ms that random faults miss", async () => {
  const aimed = await search(racyIds, racyFlags, 100);
  assert.deepEqual(aimed.at(-1)?.verdict.kinds, ["duplicated"]);
  assert.equal(aimed.filter(({ verdict }) => isFailure(verdict)).length, 1);
  const swarm = await search(racyIds, racyFlags, aimed.length, "swarm");
  assert.ok(swarm.every(({ verdict }) => !isFailure(verdict)));
});

Deno.test("fuzzer: a failure shrinks to a short script and keeps the fixed settings", async () => {
  const { job, verdict } = (await search(racyIds, racyFlags, 100)).at(-1) ??
    assert.fail();
  const runner = sequentialRunner(racyIds);
  const { run, operations } = await minimize(
    spaceOf(racyFlags),
    job,
    verdict,
    runner,
  );
  assert.equal(run.nodeIds.length, 2);
  assert.equal(run.diskLatency, 0.3);
  assert.ok(operations <= 4 && operations < verdict.mainOperations);
  assert.ok((run.faultScript?.steps.length ?? 0) <= 4);
  const replay = await runner.run({ run });
  assert.deepEqual(replay.kinds, ["duplicated"]);
  assert.deepEqual(replay.script?.skippedSteps ?? [], []);
});

Deno.test("fuzzer: a seed selects the same runs for any number of workers", async () => {
  const jobsWith = async (size: number) =>
    (await search(
      racyIds,
      "-w unique-ids --disk --nemesis pause",
      60,
      undefined,
      size,
    )).map(({ job }) => job);
  assert.deepEqual(await jobsWith(1), await jobsWith(16));
});

/** A runner whose verdicts depend on the number in the seed. */
const scripted = (verdictFor: (number: number) => Promise<Verdict>) => ({
  size: 4,
  run: ({ run }: SeedJob) => verdictFor(Number(run.seed.split("/").at(-1))),
});
const valid: Verdict = { ...abortedVerdict(""), valid: true };

Deno.test("fuzzer: the failure with the lowest number is reported, even if it ends last", async () => {
  const slow = Promise.withResolvers<Verdict>();
  const runner = scripted((number) => {
    if (number === 2) return slow.promise;
    if (number !== 4) return Promise.resolve(valid);
    afterPromiseJobs(() => slow.resolve(abortedVerdict("slow")));
    return Promise.resolve(abortedVerdict("fast"));
  });
  const results = await Array.fromAsync(
    new Fuzzer(spaceOf("-w echo")).run(runner, () => true),
  );
  assert.deepEqual(results.map(({ number }) => number), [1, 2]);
});

Deno.test("fuzzer: a run that was merely too long is not a failure", async () => {
  const runner = scripted(() =>
    Promise.resolve({ ...abortedVerdict("long"), wasTooLong: true })
  );
  const results = new Fuzzer(spaceOf("-w echo")).run(
    runner,
    (number) => number <= 9,
  );
  assert.equal((await Array.fromAsync(results)).length, 9);
});

Deno.test("fuzzer: an error of the runner ends the search", async () => {
  const runner = scripted((number) =>
    number === 3 ? Promise.reject(new RangeError()) : Promise.resolve(valid)
  );
  await assert.rejects(
    Array.fromAsync(new Fuzzer(spaceOf("-w echo")).run(runner, () => true)),
    RangeError,
  );
});
