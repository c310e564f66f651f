import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { parseJson } from "@glomers/common";
import { parseExact, plainCopy, stringify } from "@glomers/maelstrom/basics";
import { tries } from "@glomers/test-support";

/** Returns every object and array in a value, including the value itself. */
function objectsIn(value: unknown): object[] {
  if (typeof value !== "object" || value === null) return [];
  return [value, ...Object.values(value).flatMap(objectsIn)];
}

Deno.test("plain copy: a copy equals the parsed JSON text and shares no object", () => {
  const anything = fc.anything({
    key: fc.oneof(fc.string(), fc.nat(2000).map(String)),
    maxKeys: 3,
    withBigInt: true,
    withBoxedValues: true,
    withDate: true,
    withNullPrototype: true,
    withSparseArray: true,
  });
  let copies = 0;
  const property = fc.property(anything, (field) => {
    const value = { field };
    const copy = plainCopy(value);
    if (copy === undefined) return;
    copies++;
    const text = stringify(value);
    assert.equal(stringify(copy), text);
    assert.deepEqual(copy, parseExact(text));
    assert.deepEqual(copy, parseJson(text));
    const originals = new Set(objectsIn(value));
    assert.ok(objectsIn(copy).every((object) => !originals.has(object)));
  });
  fc.assert(property, { numRuns: tries(2000) });
  assert.ok(copies > tries(200));
});
