import assert from "node:assert/strict";
import { nextStep } from "../../../../workbench/cli/terminal/summary.ts";

Deno.test("summary: each verdict is followed by a flag that its command has", () => {
  assert.match(nextStep(true, true), /--seeds 1000/);
  assert.match(nextStep(true, false), /--test-count/);
  assert.match(nextStep(false, true), /--shrink/);
  assert.match(nextStep(false, false), /--log-net-send/);
  assert.match(nextStep("unknown", true), /--log-net-send/);
});
