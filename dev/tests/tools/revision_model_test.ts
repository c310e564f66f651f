import assert from "node:assert/strict";
import { type Input } from "../../bench/peers/inputs/histories.ts";
import {
  revisionHistory,
  withStaleRange,
} from "../../bench/peers/inputs/revisions.ts";
import revisions from "../../bench/peers/revision_model.ts";
import { checkLinearizability } from "@glomers/checkers/workloads";
import { needs } from "@glomers/test-support";

/** Checks a history, and counts the calls of the model's `step`. */
function check(input: Input) {
  let steps = 0;
  const step: typeof revisions.step = (state, call) => {
    steps++;
    return revisions.step(state, call);
  };
  const { valid } = checkLinearizability(
    [...input.events()],
    { ...revisions, step },
    { limits: { configurations: 200_000, bytes: Infinity } },
  );
  return { valid, steps };
}

const history = (indeterminate: number, seed: string) =>
  revisionHistory({ operations: 1144, clients: 8, indeterminate, seed });

Deno.test(
  "custom models: unfinished writes need few steps in a valid history",
  needs("slow"),
  () => {
    for (const seed of ["x", "y", "z"]) {
      const { valid, steps } = check(history(0.085, seed));
      assert.equal(valid, true, seed);
      assert.ok(steps < 100_000, `${seed}: ${steps} steps`);
    }
  },
);

Deno.test(
  "custom models: a violation is found and explained in few steps",
  needs("slow"),
  () => {
    const { valid, steps } = check(withStaleRange(history(0, "x"), 1000));
    assert.equal(valid, false);
    assert.ok(steps < 50_000, `${steps} steps`);
  },
);
