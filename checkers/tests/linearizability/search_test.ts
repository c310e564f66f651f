import assert from "node:assert/strict";
import { comparisons } from "../oracles/linearizations.ts";
import { sized } from "@glomers/test-support";

/**
 * The number of histories per model.
 * dev/bench/checkers/linearizability_oracle.ts checks more.
 */
const HISTORIES = sized({ quick: 80, full: 400 });

for (const [name, compare] of comparisons) {
  Deno.test(`linearizability: ${name}: the search agrees with brute force`, () => {
    const { linearizable, others, wrong } = compare(HISTORIES, "test");
    assert.deepEqual(wrong, []);
    const counts = `${linearizable} linearizable, ${others} not`;
    assert.ok(Math.min(linearizable, others) > HISTORIES / 10, counts);
  });
}
