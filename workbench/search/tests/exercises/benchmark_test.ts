/** Tests which runs a benchmark needs, given the maximum latency of each. */
import assert from "node:assert/strict";
import { Benchmark } from "../../exercises/benchmark.ts";
import { type SeedJob, type Verdict } from "../../verdict.ts";
import { stageNamed } from "./runner.ts";

/** A run's maximum latency, and the time at which it first reaches the limit. */
type Course = readonly [max: number, firstExcessAt?: number];

function verdictOf({ limits }: SeedJob, [max, time = 0]: Course): Verdict {
  const isStopped = max >= (limits?.max ?? Infinity) ||
    max >= 600 && time < limits!.excess!.stopsBefore;
  return (isStopped ? { miss: { figure: "max", atLeast: max, time } } : {
    figures: { msgsPerOp: 1, stable: { median: 1, max } },
    ...max >= 600 && { firstExcessAt: time },
  }) as Verdict;
}

/** Measures an executable for 3d, and returns the numbers of the seeds it ran. */
function measure(...courses: Course[]) {
  const options = { isExecutable: true, hasFewerRuns: true, stopsEarly: true };
  const benchmark = new Benchmark(stageNamed("3d"), {
    program: "node",
    ...options,
  });
  const numbers: number[] = [];
  for (let jobs; (jobs = benchmark.nextJobs()).length > 0;) {
    for (const job of jobs) {
      const number = Number(job.run.seed.split("-")[1]);
      numbers.push(number);
      const verdict = verdictOf(job, courses[number - 1]);
      benchmark.add({ run: job.run, verdict });
    }
  }
  return { numbers, ...benchmark.performance() };
}

Deno.test("benchmark: one run decides a clear pass and a clear miss", () => {
  assert.deepEqual([measure([300]).numbers, measure([300]).exceeded], [
    [1],
    [],
  ]);
  const { numbers, miss, overLimit } = measure([900, 6500]);
  assert.deepEqual([numbers, miss?.atLeast], [[1], 900]);
  assert.equal(overLimit?.run.timeLimitSeconds, 7);
});

Deno.test("benchmark: a majority of early misses needs no whole run", () => {
  const { numbers, exceeded, figures } = measure(
    [610, 900],
    [620, 1500],
    [605, 2000],
  );
  assert.deepEqual([numbers, exceeded, figures], [
    [1, 2, 3],
    ["max"],
    undefined,
  ]);
});

Deno.test("benchmark: an early miss of one seed does not fail a node", () => {
  const { numbers, exceeded, range } = measure([610, 900], [550], [560], [570]);
  assert.deepEqual([numbers, exceeded], [[1, 2, 3, 1, 4], []]);
  assert.deepEqual([range?.low.max, range?.high.max], [550, 610]);
});

Deno.test("benchmark: the report's run ends at the earliest late value", () => {
  const { figures, overLimit } = measure([650, 19_000], [610, 5200], [
    640,
    9000,
  ]);
  assert.equal(figures?.max, 640);
  const { seed, timeLimitSeconds } = overLimit!.run;
  assert.deepEqual([seed, timeLimitSeconds], ["benchmark-2", 6]);
});
