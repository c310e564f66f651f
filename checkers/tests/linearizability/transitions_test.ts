import assert from "node:assert/strict";
import { ModelTransitions } from "../../checks/linearizability/search/transitions.ts";

Deno.test("transitions: the memory estimate of a list state includes its elements", () => {
  const LENGTH = 1000;
  const transitions = new ModelTransitions<readonly number[], number>({
    name: "list",
    init: [],
    step: (_state, length) => Array.from({ length }, () => 0),
  }, 1);
  const before = transitions.bytes;
  transitions.step(0, transitions.operationId(LENGTH));
  assert.ok(transitions.bytes - before >= 8 * LENGTH, `${transitions.bytes}`);
});
