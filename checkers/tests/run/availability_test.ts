import assert from "node:assert/strict";
import { checkAvailability } from "../../checks/run/availability.ts";
import { history, op } from "@glomers/test-support/histories";

Deno.test("availability: the required fraction of operations must succeed", () => {
  const events = history(...op(0, "f", 1), ...op(0, "f", 1, 1, "info"));
  assert.equal(checkAvailability(events, undefined).valid, true);
  assert.equal(checkAvailability(events, 0.5).valid, true);
  assert.equal(checkAvailability(events, 0.51).valid, false);
  assert.equal(checkAvailability(events, "total").valid, false);
});

Deno.test("availability: only `total` ignores the operations that cannot succeed", () => {
  const events = history(...op(0, "f", 1), ...op(0, "crash", 1, 1, "info"));
  assert.equal(checkAvailability(events, "total", ["crash"]).valid, true);
  assert.equal(checkAvailability(events, 0.51, ["crash"]).valid, false);
});
