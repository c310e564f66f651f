import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";
import { type Op } from "../../history/history.ts";
import { watchCheckpoints } from "../../history/util/checkpoint.ts";
import { check } from "../../pipeline/check_history.ts";

Deno.test(
  "checkpoints: each long phase of a history with deletes reaches one",
  needs("slow"),
  () => {
    const history = Array.from({ length: 20_000 }, (_, i) => {
      const [before, after] = i % 2 === 0 ? [null, i + 1] : [i, null];
      const value = [["r", i >> 5, before], ["w", i >> 5, after]];
      return [
        { type: "invoke" as const, process: 0, f: "txn", value: [] },
        { type: "ok" as const, process: 0, f: "txn", value },
      ];
    }).flat().map((op, index): Op => ({ ...op, index, time: index }));
    let stacks = "";
    watchCheckpoints(() => stacks += new Error().stack);
    try {
      assert.equal(check(history, "rw-register").valid, true);
    } finally {
      watchCheckpoints(() => {});
    }
    const phases = [
      "operationsOf",
      "rules/steps.ts",
      "buildHistory",
      "txn/transactions.ts",
      "new Replay",
      "knownEdges",
      "MomentOrder.add",
    ];
    assert.deepEqual(phases.filter((phase) => !stacks.includes(phase)), []);
  },
);
