/** Tests that a stage fails only because of the learner's program. */
import assert from "node:assert/strict";
import { ProgramError } from "@glomers/cluster/loader";
import { exercises } from "@glomers/exercises";
import { type CheckState, StageCheck } from "../../run/check/stage_check.ts";
import { JobFailed } from "../../run/protocol.ts";
import { errorReportOf } from "../../worker/error_report.ts";

async function stateAfter(error: Error): Promise<CheckState> {
  const check = new StageCheck(exercises[0].stages[0], {
    size: 1,
    run: () => Promise.reject(error),
    cancel() {},
  });
  await check.check({ main: "node.ts", files: {} });
  return check.state;
}

Deno.test("stage check: an error of the page or the worker does not fail the stage", async () => {
  const planted = new TypeError("planted");
  for (const thrown of [planted, new JobFailed(errorReportOf(planted))]) {
    const { status, error } = await stateAfter(thrown);
    assert.equal(status, "stopped");
    assert.match(error?.message ?? "", /internal error.*planted/);
  }
});

Deno.test("stage check: an error of the program fails the stage", async () => {
  const report = errorReportOf(new ProgramError("planted"));
  const { status, error } = await stateAfter(new JobFailed(report));
  assert.equal(status, "failed");
  assert.equal(error?.message, "planted");
});
