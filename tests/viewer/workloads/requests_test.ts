import assert from "node:assert/strict";
import { inColumns } from "../../../viewer/workloads/requests.ts";
import { titleOf } from "../../../viewer/diagram/selection_text.ts";
import { operationOf, runOf } from "../diagram/runs.ts";

Deno.test("requests: a bar says what was read; without an answer, what was asked", () => {
  const read = operationOf({
    value: [["r", 0, null], ["r", "y", null]],
    result: [["r", 0, 1], ["r", "y", null]],
  });
  assert.equal(titleOf(read), "read key 0: 1, read y: empty");
  assert.equal(titleOf({ ...read, type: "info" }), "read key 0: ?, read y: ?");
  assert.equal(
    titleOf(operationOf({ result: { a: 4, b: 5 } })),
    "read a: 4, b: 5",
  );
  assert.equal(titleOf(operationOf({ result: [] })), "read []");
});

Deno.test("requests: only those that were under way at once share a column", () => {
  const operations = [[0, 5], [1, 2], [3, 4], [6], [7, 8]].map((
    [index, completed],
  ) => operationOf({ index, completed }));
  assert.deepEqual(
    inColumns(runOf({ operations }), [4, 3, 2, 1, 0]).map((
      { from, to },
    ) => [from, to]),
    [[0, 1], [0, 0], [1, 1], [2, 2], [2, 2]],
  );
});
