import assert from "node:assert/strict";
import { type StateStep } from "@glomers/cluster";
import { contradictedBy } from "../explanation/contradictions.ts";
import { type Moment } from "../explanation/moments.ts";

Deno.test("conflicts: a decision leads to the first one that differs for its key", () => {
  const printed: StateStep["changes"][] = [
    [{ path: ["decided"], after: { 1: "a" } }],
    [{ path: ["decided", "2"], after: "b" }, { path: ["term"], after: 1 }],
    [{ path: ["decided"], after: { 1: "a", 2: "b" } }, {
      path: ["term"],
      after: 2,
    }],
    [{ path: ["decided"], after: { 1: "a", 2: "c" } }],
  ];
  const moments = printed.map((changes, index): Moment => {
    const place = { time: index, node: `n${index}` };
    return {
      ...place,
      index,
      sent: [],
      logs: [],
      steps: [{ ...place, event: "print", changes }],
    };
  });
  assert.deepEqual(contradictedBy(moments[2], moments), []);
  assert.deepEqual(contradictedBy(moments[3], moments), [moments[1]]);
});
