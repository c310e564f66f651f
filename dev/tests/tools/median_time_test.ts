import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { medianTime, SEEDS } from "../../bench/fuzzing/median_time.ts";

Deno.test("median time: stopping searches early does not change the median", () =>
  fc.assert(fc.property(
    fc.array(fc.integer({ min: 1, max: 50 }), {
      minLength: SEEDS,
      maxLength: SEEDS,
    }),
    async (times) => {
      const expected = times.toSorted((a, b) => a - b)[(SEEDS - 1) / 2];
      const actual = await medianTime(30, (_, limit) => {
        const time = times.pop() ?? assert.fail("too many searches");
        return Promise.resolve(time <= limit ? time : Infinity);
      });
      assert.equal(actual, expected <= 30 ? expected : Infinity);
    },
  )));
