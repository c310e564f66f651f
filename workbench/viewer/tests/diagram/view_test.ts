import assert from "node:assert/strict";
import { lowerBound } from "../../diagram/operations/spans.ts";
import { around, pan, seconds, whole, zoom } from "../../diagram/view.ts";
import { timeTicks } from "../../ui/ticks.ts";

Deno.test("view: zooming keeps its anchor in place, and the view stays within the run", () => {
  const view = { start: 100, end: 200 };
  assert.deepEqual(zoom(view, 0.5, 125, 1000), { start: 112.5, end: 162.5 });
  assert.deepEqual(zoom(view, 1e9, 125, 1000), whole(1000));
  const end = whole(1000).end;
  assert.deepEqual(pan(view, 1e9, 1000), { start: end - 100, end });
  const { start, end: last } = zoom(view, 1e-9, 150, 1000);
  assert.ok(last - start > 0.01);
});

Deno.test("view: a run of zero duration has a valid view", () => {
  const { start, end } = whole(0);
  assert.ok(end > start);
  assert.ok(timeTicks({ start, end }, 800).times.length > 0);
});

Deno.test("view: a single time is shown with context on both sides", () => {
  const { start, end } = around([500, 500], 10_000);
  assert.deepEqual([start, end], [300, 700]);
});

Deno.test("view: ticks are round times with as many digits as needed", () => {
  const { times, step } = timeTicks({ start: 1234, end: 1280 }, 900);
  assert.equal(step, 5);
  assert.deepEqual(times.slice(0, 2), [1235, 1240]);
  assert.deepEqual(times.slice(0, 2).map((time) => seconds(time, step)), [
    "1.235 s",
    "1.240 s",
  ]);
  assert.equal(seconds(20_000, 5000), "20 s");
});

Deno.test("lowerBound: finds the first value at or above a target, or strictly above it", () => {
  const values = Float64Array.from([1, 2, 2, 2, 5]);
  assert.deepEqual([0, 2, 3, 6].map((target) => lowerBound(values, target)), [
    0,
    1,
    4,
    5,
  ]);
  assert.equal(lowerBound(values, 2, true), 4);
});
