/** Tests of the headline above a check's result. */
import assert from "node:assert/strict";
import { headlineOf } from "../../run/check/headline.ts";
import { type StageResult } from "@glomers/search/exercises";

Deno.test("headline: pending runs do not read as failures", () => {
  const result: StageResult = {
    status: "running",
    seeds: [{ seed: "1", status: "passed" }, { seed: "2", status: "pending" }],
    exceeded: [],
    outcomes: {},
  };
  assert.equal(
    headlineOf({ status: "checking", result }),
    "Checking … 1 passed",
  );
  assert.equal(
    headlineOf({ status: "stopped", result }),
    "Stopped after 1 run passed",
  );
});

Deno.test("headline: an earlier pass is shown until the next check", () => {
  assert.equal(headlineOf({ status: "idle" }), "Not checked yet");
  assert.equal(
    headlineOf({ status: "idle" }, "strict"),
    "You passed this stage earlier",
  );
  assert.equal(headlineOf({ status: "checking" }, "strict"), "Checking …");
});
