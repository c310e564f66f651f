import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { type Run, Sequences, versionVector } from "@glomers/maelstrom";
import { tries } from "@glomers/test-support";

const sequences = (...runs: Run<string>[]) => {
  const replica = new Sequences<string>();
  replica.add(runs);
  return replica;
};

/** Generates the runs that a replica holds from two origins. */
const someRuns = fc.array(
  fc.tuple(fc.constantFrom("a", "b"), fc.nat(8), fc.nat(4)),
  { maxLength: 6 },
).map((runs) =>
  runs.map(([origin, start, size]): Run<string> => [
    origin,
    start,
    Array.from({ length: size }, (_, i) => `${origin}${start + i}`),
  ])
);

const valuesOf = (runs: readonly Run<string>[]) =>
  runs.flatMap(([, , values]) => values).toSorted();

Deno.test("sequences: replicas converge by exchanging missing values in small batches", async () => {
  await fc.assert(
    fc.property(someRuns, someRuns, fc.integer({ min: 1, max: 5 }), (
      one,
      other,
      limit,
    ) => {
      const [a, b] = [sequences(...one), sequences(...other)];
      const union = [...new Set([...valuesOf(one), ...valuesOf(other)])]
        .toSorted();
      assert.equal(
        b.lacks(a.versions()),
        union.length > new Set(valuesOf(other)).size,
      );
      for (let i = 0; i < 50 && b.lacks(a.versions()); i++) {
        const runs = a.missing(b.versions(), { limit });
        assert(valuesOf(runs).length <= limit);
        assert.deepEqual(
          valuesOf(b.add(runs)),
          valuesOf(runs),
          "every value is new",
        );
      }
      a.add(b.missing(a.versions()));
      assert.deepEqual(valuesOf(a.missing({})), union);
      assert.deepEqual(valuesOf(b.missing({})), union);
    }),
  );
});

Deno.test("sequences: ranges behave like sets of numbers, however large the numbers are", async () => {
  const range = fc.tuple(fc.nat(12), fc.nat(4));
  const ranges = fc.array(range, { maxLength: 4 });
  const offsets = fc.constantFrom(0, 2 ** 32 - 8, 2 ** 50);
  const property = fc.property(
    offsets,
    fc.tuple(ranges, ranges, ranges),
    (offset, lists) => {
      const [ours, theirs, among] = lists.map((list) => {
        const replica = new Sequences<number>();
        const numbers = new Set<number>();
        for (const [start, length] of list) {
          const values = Array.from({ length }, (_, i) => offset + start + i);
          replica.add([["a", offset + start, values]]);
          for (const value of values) numbers.add(value);
        }
        return { replica, numbers, vector: replica.versions() };
      });
      assert.ok(versionVector.test(ours.vector));
      assert.equal(
        ours.replica.countLacking(theirs.vector),
        theirs.numbers.difference(ours.numbers).size,
      );
      const missing = ours.replica.missing(theirs.vector, {
        among: among.vector,
      });
      const expected = ours.numbers.intersection(among.numbers)
        .difference(theirs.numbers);
      assert.deepEqual(
        missing.flatMap(([, , values]) => values),
        [...expected].sort((a, b) => a - b),
      );
    },
  );
  await fc.assert(property, { numRuns: tries(1000) });
});
