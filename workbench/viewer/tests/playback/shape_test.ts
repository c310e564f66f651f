import assert from "node:assert/strict";
import { scaleOf, type ScrubberShape, shapeOf } from "../../playback/shape.ts";
import { lostValueRun, operationOf, runOf } from "@glomers/test-support/runs";

const at = ({ steps }: ScrubberShape, time: number) =>
  steps.findLast(([start]) => start <= time)?.[1];

Deno.test("shape: a lost value counts as missing until the end", () => {
  const shape = shapeOf(lostValueRun());
  assert.deepEqual([0, 110, 200, 5000].map((time) => at(shape, time)), [
    0,
    0,
    1,
    1,
  ]);
  assert.equal(shape.mood, "bad");
});

Deno.test("shape: a value in flight does not count as missing", () => {
  const run = lostValueRun();
  const operations = run.operations.map((operation) => ({
    ...operation,
    result: operation.f === "read" ? [7] : undefined,
  }));
  const rows = [
    { from: "c0", to: "n0", sent: 100, ended: 100, body: { message: 7 } },
    { from: "n0", to: "n1", sent: 100, ended: 120, body: { message: 7 } },
    { from: "n0", to: "n2", sent: 101, ended: 121, body: { message: 7 } },
  ];
  const { messages } = runOf({ rows });
  const { steps } = shapeOf({ ...run, valid: true, operations, messages });
  assert.ok(steps.every(([, count]) => count === 0), JSON.stringify(steps));
});

Deno.test("shape: the curve counts duplicates for unique IDs and the read error for counters", () => {
  const given = [1, 2, 1].map((result, i) =>
    operationOf({
      f: "generate",
      node: "n0",
      index: 2 * i,
      completed: 2 * i + 1,
      start: 100 * i,
      end: 100 * i + 10,
      result,
    })
  );
  const ids = shapeOf(runOf({ workload: "unique-ids", operations: given }));
  assert.deepEqual([150, 250].map((time) => at(ids, time)), [0, 1]);
  const sums = [["add", 5], ["read", 2], ["read", 5]].map(([f, amount], i) =>
    operationOf({
      f: `${f}`,
      node: "n0",
      index: 2 * i,
      completed: 2 * i + 1,
      start: 100 * i,
      end: 100 * i + 10,
      ...f === "add" ? { value: amount } : { result: amount },
    })
  );
  const counter = shapeOf(runOf({ workload: "g-counter", operations: sums }));
  assert.deepEqual([50, 150, 250].map((time) => at(counter, time)), [0, 3, 0]);
});

Deno.test("shape: a long idle period is collapsed, and the scale remains invertible", () => {
  const shape = shapeOf(lostValueRun());
  const { fold } = shape;
  assert.ok(fold && fold.start > 100 && fold.end < 4990);
  const scale = scaleOf(shape);
  assert.ok(scale.at(fold.end) - scale.at(fold.start) < 0.05);
  for (const time of [0, 60, 300, 2500, 4980, 5000]) {
    assert.ok(Math.abs(scale.timeAt(scale.at(time)) - time) < 1e-6, `${time}`);
  }
});

Deno.test("shape: few requests at a steady rate leave no gaps", () => {
  const operations = Array.from(
    { length: 20 },
    (_, i) => operationOf({ start: i * 50 }),
  );
  const { steps } = shapeOf(runOf({ workload: "bank", operations }));
  assert.ok(steps.every(([, rate]) => rate === 20), `${steps}`);
});

Deno.test("shape: a valid run does not have the caption of a failure", () => {
  const operations = [0, 2].map((index) =>
    operationOf({
      f: "generate",
      node: "n0",
      index,
      completed: index + 1,
      start: 0,
      end: 10,
      result: 1,
    })
  );
  const failures = [
    runOf({ workload: "unique-ids", operations }),
    ...["broadcast", "g-counter", "txn-rw-register"].map((workload) =>
      runOf({ workload })
    ),
  ];
  for (const run of failures) {
    const failed = shapeOf({ ...run, valid: false });
    const passed = shapeOf({ ...run, valid: true, operations: [] });
    assert.notEqual(passed.caption, failed.caption);
    assert.notEqual(passed.shortCaption, failed.shortCaption);
  }
});
