import assert from "node:assert/strict";
import { momentsOf, step } from "../../playback/moments.ts";
import { faultOf, operationOf, runOf } from "@glomers/test-support/runs";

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

Deno.test("moments: each event time is listed once", () => {
  assert.deepEqual([...momentsOf(run)], [10, 20, 30, 40, 60, 90, 110]);
  assert.deepEqual([...momentsOf(runOf({}))], []);
});

Deno.test("moments: times that differ only by rounding merge into the latest of them", () => {
  const rounded = runOf({
    rows: [{ ...message, sent: 10.0000004, ended: 20 }],
    operations: [operationOf({ start: 10, end: 20.0009 })],
  });
  assert.deepEqual([...momentsOf(rounded)], [10.0000004, 20.0009]);
});

Deno.test("moments: stepping moves to the next or previous event and stops at both ends", () => {
  const moments = momentsOf(run);
  const forward = (time: number) => step(moments, time, 1);
  const back = (time: number) => step(moments, time, -1);
  assert.deepEqual([0, 10, 15, 110, 500].map(forward), [10, 20, 20, 110, 500]);
  assert.deepEqual([500, 110, 15, 10, 0].map(back), [110, 90, 10, 0, 0]);
});
