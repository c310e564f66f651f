import assert from "node:assert/strict";
import counter from "../../counter.ts";
import { simulate } from "glomers/testing";
import { searchSeeds, tries } from "@glomers/test-support";
import { HOSTILE } from "../support/hostile.ts";

const LOAD = { nodeCount: 3, rate: 100, timeLimit: 20 };

for (const workload of ["g-counter", "pn-counter"] as const) {
  Deno.test(`counter: ${workload} reads are exact after every fault`, async () => {
    for (const seed of searchSeeds(tries(20))) {
      await simulate(counter, {
        workload,
        ...LOAD,
        ...HOSTILE,
        seed: `${seed}`,
      });
    }
  });
}

Deno.test("counter: an operation needs at most one message between servers", async () => {
  const { figures } = await simulate(counter, {
    workload: "g-counter",
    ...LOAD,
    nemesis: ["partition"],
    seed: "1",
  });
  assert.ok(figures.msgsPerOp <= 1, `${figures.msgsPerOp}`);
});
