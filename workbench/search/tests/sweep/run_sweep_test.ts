/** Tests how a sweep schedules its runs and combines their verdicts. */
import assert from "node:assert/strict";
import { UnsupportedError } from "@glomers/cluster/errors";
import { parseRun } from "@glomers/cluster/options";
import { conclusionsOf } from "../../sweep/conclusions.ts";
import { runSweep, type SweepPlan } from "../../sweep/run_sweep.ts";
import { ratiosOf, spreadsOf } from "../../sweep/statistics.ts";
import { abortedVerdict, type Verdict } from "../../verdict.ts";

const figuresOf = (msgsPerOp: number) => ({ msgsPerOp, ok: 1, answered: 1 });

const valid = (messages: number): Verdict => ({
  ...abortedVerdict(""),
  valid: true,
  kinds: [],
  isAborted: undefined,
  figures: figuresOf(messages),
});

const plan: SweepPlan = {
  command: "",
  workload: "echo",
  stage: "9z",
  limits: { msgs_per_op: 20 },
  programs: ["a", "b"],
  axes: [],
  seeds: 4,
  cells: ["a", "b"].map((program) => ({
    program,
    setting: {},
    run: { ...parseRun("-w echo --program x --seed s".split(" ")), program },
  })),
};

function sweep(
  judge: (program: string, seed: number) => Verdict | Promise<Verdict>,
  { size = 2, signal = new AbortController().signal } = {},
) {
  return runSweep(plan, {
    size,
    run: async ({ run }) => await judge(run.program, Number(run.seed.slice(2))),
  }, signal);
}

Deno.test("sweep: failed runs are named, and left out of the figures", async () => {
  const verdicts: Verdict[] = [
    valid(4),
    { ...valid(0), valid: false, kinds: ["lost"] },
    { ...valid(99), valid: "unknown" },
    { ...valid(6), missingFaults: ["kill"] },
  ];
  const { rows: [row] } = await sweep((_, seed) => verdicts[seed - 1]);
  assert.deepEqual(row.verdicts, { valid: 2, invalid: 1, unknown: 1 });
  assert.deepEqual(row.figures.msgs_per_op, { median: 5, min: 4, max: 6 });
  assert.equal(row.meetsLimits, false);
  assert.deepEqual(
    row.problems.map((
      { text, replay },
    ) => [text.split(".")[0], replay.slice(-3)]),
    [
      ["Invalid (lost) in 1 of 4 runs", "s/2"],
      ["Unknown in 1 of 4 runs", "s/3"],
      ["1 of 4 runs passed, but no kill fault happened", "s/4"],
    ],
  );
});

Deno.test("sweep: the median decides whether a row meets the limits", async () => {
  const result = await sweep((program, seed) =>
    valid(program === "b" ? 5 * seed : 9 * seed)
  );
  assert.deepEqual(result.rows.map((row) => row.meetsLimits), [false, true]);
  assert.deepEqual(conclusionsOf(result), [
    "The fewest messages within the limits of 9z: b.",
  ]);
});

Deno.test("sweep: a clear difference is among the conclusions", async () => {
  const result = await sweep((program) => valid(program === "a" ? 9 : 3));
  assert.equal(conclusionsOf(result)[1], "  msgs/op: 3 instead of 9 (b)");
});

Deno.test("sweep: a run that cannot finish costs one cell, on any number of cores", async () => {
  const endings = [
    () => abortedVerdict("too slow"),
    () => Promise.reject(new UnsupportedError("too slow")),
  ];
  for (const end of endings) {
    for (const size of [1, 3, 20]) {
      const { rows } = await sweep(
        (program, seed) => program === "a" && seed === 2 ? end() : valid(1),
        { size },
      );
      assert.deepEqual(rows.map(({ runs }) => runs.length), [2, 4]);
      assert.match(rows[0].problems[0].text, /s\/2 could not finish.*too slow/);
    }
  }
});

Deno.test("sweep: an interruption keeps the cells that overtook a slow run", async () => {
  const controller = new AbortController();
  const slow = Promise.withResolvers<Verdict>();
  const { rows, interrupted } = await sweep((program, seed) => {
    if (program === "b" && seed === 4) {
      setTimeout(() => {
        controller.abort();
        slow.reject(new Error("interrupted"));
      });
    }
    return program === "a" && seed === 1 ? slow.promise : valid(1);
  }, controller);
  assert.ok(interrupted);
  assert.deepEqual(rows.map((row) => [row.program, row.ratios]), [[
    "b",
    undefined,
  ]]);
});

Deno.test("sweep: a ratio is noise unless the samples are ordered", () => {
  const ratio = (a: number[], b: number[]) =>
    ratiosOf(a.map(figuresOf), b.map(figuresOf))?.msgs_per_op;
  // For two samples of five, the exact p is 0.03 at U = 2, and 0.10 at U = 4.
  const base = [10, 20, 30, 40, 50];
  assert.deepEqual(ratio([35, 55, 60, 70, 80], base), {
    value: 2,
    isNoise: false,
  });
  assert.deepEqual(ratio([15, 55, 60, 70, 80], base), {
    value: 2,
    isNoise: true,
  });
  assert.deepEqual(ratio([0, 0, 0], [0, 0, 0]), { value: 1, isNoise: true });
  assert.deepEqual(ratio([1, 1, 1], [0, 0, 0]), { isNoise: false });
  assert.deepEqual(ratio([90, 90], base), { value: 3 });
  assert.equal(ratio([], base), undefined);
  assert.deepEqual(spreadsOf([]), {});
});
