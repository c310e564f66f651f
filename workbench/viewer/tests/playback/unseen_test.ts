import assert from "node:assert/strict";
import { missedWrites, unreadMessages } from "../../playback/unseen.ts";
import { operationOf, runOf } from "@glomers/test-support/runs";

/** Builds a run of sequential transactions that each take 10 ms. */
const sequentialRun = (...results: unknown[]) =>
  runOf({
    operations: results.map((result, i) =>
      operationOf({
        f: "txn",
        value: result,
        result,
        node: "n0",
        index: 2 * i,
        completed: 2 * i + 1,
        start: 100 * i,
        end: 100 * i + 10,
      })
    ),
  });

Deno.test("unseen: appends acknowledged before a read count as missed if the read lacks them", () => {
  assert.deepEqual(
    missedWrites(sequentialRun(
      [["append", 1, 5]],
      [["append", 1, 6], ["append", 2, 7]],
      [["r", 1, [5]]],
      [["r", 2, []], ["r", 1, [5, 6]]],
    )),
    [[0, 0], [210, 1]],
  );
});

Deno.test("unseen: a register read is stale if its value was overwritten before the read began", () => {
  assert.deepEqual(
    missedWrites(sequentialRun(
      [["r", 1, null]],
      [["w", 1, 5]],
      [["w", 1, 6]],
      [["r", 1, 5]],
      [["r", 1, 6]],
    )),
    [[0, 0], [310, 1], [410, 0]],
  );
});

Deno.test("unseen: a message is unread until a client polls it", () => {
  const { operations, ...run } = sequentialRun(
    [["send", "k", [0, 3]]],
    [["send", "k", [1, 4]]],
    [["poll", { k: [[0, 3]] }]],
  );
  const fs = ["send", "send", "poll"];
  const logs = {
    ...run,
    workload: "kafka",
    operations: operations.map((operation, i) => ({ ...operation, f: fs[i] })),
  };
  assert.deepEqual(unreadMessages(logs), [
    { start: 10, end: 210 },
    { start: 110, end: Infinity },
  ]);
});
