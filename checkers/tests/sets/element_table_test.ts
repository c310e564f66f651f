/** Tests the lookup table for the elements of a set. */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { ElementTable } from "../../checks/sets/element_table.ts";
import { tries } from "@glomers/test-support";

Deno.test("element table: behaves like a map for any keys in any order", async () => {
  const keys = [0, 1, 2, 3, -0, -1, 0.5, 2 ** 40, NaN, "0", "1", "length"];
  const insertions = fc.array(fc.constantFrom(...keys));
  const property = fc.property(insertions, (inserted) => {
    const table = new ElementTable<number>();
    const map = new Map<number | string, number>();
    inserted.forEach((key, value) => {
      table.set(key, value);
      map.set(key, value);
    });
    assert.deepEqual(table.values, [...map.values()]);
    for (const key of keys) assert.equal(table.get(key), map.get(key));
  });
  await fc.assert(property, { numRuns: tries(1000) });
});
