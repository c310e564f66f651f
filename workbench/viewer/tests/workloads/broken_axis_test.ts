import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { brokenAxis, positionOn } from "../../workloads/parts/broken_axis.ts";

Deno.test("the wait before the final reads is skipped", () => {
  const axis = brokenAxis([0, 2000, 4000, 6000, 16_000, 16_100]);
  assert.deepEqual(
    axis.map(({ start, end }) => [start, end]),
    [[0, 6000], [16_000, 16_100]],
  );
  assert.ok(axis[0].right > 0.7);
  assert.equal(positionOn(axis, 10_000), undefined);
});

Deno.test("every time has a position, and positions keep their order", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.nat(30_000)), (times) => {
      const axis = brokenAxis(times);
      let previous = -1;
      for (const time of times.toSorted((a, b) => a - b)) {
        const position = positionOn(axis, time);
        assert.ok(position !== undefined && position > previous);
        assert.ok(position >= 0 && position < 1.000001);
        previous = position;
      }
    }),
    { seed: 1 },
  );
});
