/** Tests of sweeping a setting over a range of values. */
import assert from "node:assert/strict";
import { planOf } from "../../run/plan.ts";
import {
  sweep,
  sweepSettings,
  sweepSettingsFor,
  valuesIn,
} from "../../run/sweep.ts";
import { type SimulatedRun } from "@glomers/cluster/options";
import { abortedVerdict, type Verdict } from "@glomers/search";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const { run } = planOf(
  "-w broadcast --program broadcast.ts --seed s -- --durable --max-wait 7"
    .split(" "),
);
const valid: Verdict = { ...abortedVerdict(""), valid: true, kinds: [] };

Deno.test("sweep: each setting changes only its own part of the run", async (t) => {
  const [maxWait, latency, rate, nodes, loss] = sweepSettings.map((setting) =>
    setting.turn(run, 10)
  );
  assert.deepEqual(latency, { ...run, latencyMs: 10 });
  assert.deepEqual(loss, { ...run, pLoss: 0.1 });
  assert.deepEqual(rate, { ...run, rate: 10 });
  assert.equal(nodes.nodeIds.length, 10);
  assert.deepEqual(maxWait, {
    ...run,
    args: ["--durable", "--max-wait", "10"],
  });
  await wording.assert(t, sweepSettings.map(({ name }) => name).join("\n"));
  for (const { values } of sweepSettings) {
    assert.ok(valuesIn(values).length > 3);
  }
});

Deno.test("sweep: a point is the median of its seeds and is invalid if any seed is invalid", async () => {
  const [, latency] = sweepSettings;
  const measure = (run: SimulatedRun) => {
    const n = Number(run.seed.at(-1));
    return Promise.resolve({
      verdict: run.latencyMs === 5 && n === 2
        ? abortedVerdict("it broke")
        : valid,
      measured: {
        msgsPerOp: n,
        answered: n / 4,
        latency: { median: 10 * n, max: 100 * n },
      },
    });
  };
  const points = await Array.fromAsync(sweep(run, latency, "5, 6", measure));
  const figures = { msgsPerOp: 2, answered: 0.5, median: 20, max: 200 };
  assert.deepEqual(points, [
    { value: 5, valid: false, ...figures },
    { value: 6, valid: true, ...figures },
  ]);
});

Deno.test("sweep: rejects values that are not non-negative numbers", async (t) => {
  for (const text of ["", "1,,2", "1, slow", "-1", "Infinity"]) {
    await wording.throws(t, () => valuesIn(text));
  }
});

Deno.test("sweep: an option is offered only if the program supports it", () => {
  assert.deepEqual(sweepSettingsFor('node.option("max-wait")'), sweepSettings);
  assert.deepEqual(
    sweepSettingsFor('node.option("timeout")'),
    sweepSettings.slice(1),
  );
});
