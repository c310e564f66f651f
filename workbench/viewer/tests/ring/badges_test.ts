import assert from "node:assert/strict";
import { createBadgeLookup } from "../../ring/badges.ts";
import { type Operation } from "@glomers/analysis";
import { operationOf, runOf } from "@glomers/test-support/runs";

/** Returns n0's badge after one operation. */
function badgeAfter(workload: string, operation: Partial<Operation>) {
  const operations = [
    operationOf({ node: "n0", start: 0, end: 1, ...operation }),
  ];
  return createBadgeLookup(runOf({ workload, operations }))("n0", 2);
}

Deno.test("badges: an ID can be any JSON value", () => {
  const tokens = [7, "n0-7", ["n0", 7], null].map((result) =>
    badgeAfter("unique-ids", { result })?.token
  );
  assert.deepEqual(tokens, ["7", "n0-7", '["n0",7]', "none"]);
});

Deno.test("badges: a register shows its key and the value after a cas", () => {
  const value = [3, [1, 4]];
  const badge = badgeAfter("lin-kv", { f: "cas", value, result: value });
  assert.equal(badge?.token, "4");
  assert.match(badge?.label ?? "", /key 3/);
});
