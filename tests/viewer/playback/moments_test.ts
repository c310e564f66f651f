import assert from "node:assert/strict";
import { momentsOf, step } from "../../../viewer/playback/moments.ts";
import { faultOf, operationOf, runOf } from "../diagram/runs.ts";

const message = { from: "n0", to: "n1" };

const run = runOf({
  rows: [
    { ...message, sent: 10, ended: 110 },
    { ...message, sent: 20, fate: "under way" },
  ],
  operations: [
    operationOf({ start: 10, end: 40 }),
    operationOf({ start: 60, type: "open" }),
  ],
  faults: [faultOf({ start: 30, end: 90 })],
});

Deno.test("moments: all that happens is a moment, once", () => {
  assert.deepEqual([...momentsOf(run)], [10, 20, 30, 40, 60, 90, 110]);
  assert.deepEqual([...momentsOf(runOf({}))], []);
});

Deno.test("moments: what differs only by rounding is one moment, at which all of it has happened", () => {
  const rounded = runOf({
    rows: [{ ...message, sent: 10.0000004, ended: 20 }],
    operations: [operationOf({ start: 10, end: 20.0009 })],
  });
  assert.deepEqual([...momentsOf(rounded)], [10.0000004, 20.0009]);
});

Deno.test("moments: steps lead to the next moment and to the one before, and end at the run's ends", () => {
  const moments = momentsOf(run);
  const on = (time: number) => step(moments, time, 1);
  const back = (time: number) => step(moments, time, -1);
  assert.deepEqual([0, 10, 15, 110, 500].map(on), [10, 20, 20, 110, 500]);
  assert.deepEqual([500, 110, 15, 10, 0].map(back), [110, 90, 10, 0, 0]);
});
