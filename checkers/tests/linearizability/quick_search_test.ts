/** Compares the quick search for registers with the general search. */
import assert from "node:assert/strict";
import { type Interval } from "../../checks/linearizability/model.ts";
import {
  casRegister,
  type RegisterOperation,
} from "../../checks/linearizability/models/mod.ts";
import { linearize } from "../../checks/linearizability/search/linearize.ts";
import { quickSearch } from "../../checks/linearizability/search/quick_search.ts";
import { Random } from "@glomers/common/random";
import { randomIntervals } from "../oracles/intervals.ts";
import { needs, searchSeed, sized } from "@glomers/test-support";

const HISTORIES = sized({ quick: 3000, full: 60_000 });
const VALUES = ["null", "1", "2", "3"];

function randomOperation(random: Random): RegisterOperation {
  const f = random.pick(
    ["read", "read", "write", "write", "cas", "refused", "missing"] as const,
  );
  return f === "read" || f === "write"
    ? { f, value: random.pick(VALUES) }
    : { f, from: random.pick(VALUES), to: random.pick(VALUES) };
}

Deno.test(
  "quick search: accepts most valid histories and no invalid one",
  needs("slow"),
  () => {
    const random = new Random(searchSeed("quick search"));
    const counts = { accepted: 0, missed: 0, invalid: 0 };
    for (let i = 0; i < HISTORIES; i++) {
      const model = { ...casRegister, init: random.pick(VALUES) };
      const crashed = random.pick([0, 0.2]);
      const intervals = randomIntervals(
        model,
        randomOperation,
        random,
        16,
        crashed,
      );
      // The quick search must decline intervals that are out of order.
      const isSorted = random.chance(0.9);
      if (isSorted) intervals.sort((a, b) => a.begin - b.begin);
      const isValid = linearize(model, intervals).linearizable;
      if (quickSearch(model, intervals, Infinity) !== undefined) {
        if (!isValid) {
          assert.fail(`${model.init}: ${JSON.stringify(intervals)}`);
        }
        counts.accepted++;
      } else if (isSorted) counts[isValid ? "missed" : "invalid"]++;
    }
    const summary = JSON.stringify(counts);
    assert.ok(counts.invalid > 0.2 * HISTORIES, summary);
    assert.ok(counts.accepted > 0.3 * HISTORIES, summary);
    assert.ok(counts.missed < 0.01 * HISTORIES, summary);
  },
);

Deno.test("quick search: a wrong read is never lost among many concurrent ones", () => {
  for (let clients = 1; clients <= 70; clients++) {
    const reads = Array.from(
      { length: clients },
      (_, i): Interval<RegisterOperation> => ({
        operation: { f: "read", value: i === clients - 1 ? "1" : "null" },
        begin: i,
        end: clients + i,
      }),
    );
    assert.equal(quickSearch(casRegister, reads, Infinity), undefined);
  }
});
