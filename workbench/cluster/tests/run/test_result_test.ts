import assert from "node:assert/strict";
import { notesOf } from "../../run/test_result.ts";
import { simulated } from "@glomers/test-support/runs";
import { kafka } from "@glomers/solutions";

Deno.test("results: the checkers' notes are omitted for an unfinished run", async () => {
  const { result } = await simulated(
    kafka,
    "-w kafka --rate 20 --time-limit 2",
  );
  const noted = {
    ...result,
    workload: { ...result.workload, notes: ["unseen\nand more"] },
    notes: ["a node was slow"],
  };
  assert.deepEqual(notesOf(noted), ["unseen", "a node was slow"]);
  assert.deepEqual(
    notesOf({ ...noted, isUnfinished: true }),
    ["a node was slow"],
  );
});
