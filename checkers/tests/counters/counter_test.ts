import assert from "node:assert/strict";
import {
  checkCounter,
  mayHavePendingAdds,
} from "../../checks/counters/counter.ts";
import { type Op } from "../../history/history.ts";
import { history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("counter: a final read that is not a possible sum is invalid", () => {
  const read = (value: number) =>
    op(1, "read", null, value, "ok", { final: true });
  const adds = [
    ...op(0, "add", 5),
    ...op(0, "add", 100, 100, "info"),
    ...op(1, "add", -30, -30, "info"),
    ...op(2, "add", 1000, 1000, "fail"),
  ];
  for (const sum of [5, 105, -25, 75]) {
    assert.equal(checkCounter(history(...adds, ...read(sum))).valid, true);
  }
  for (const sum of [0, 6, 104, 1005, 135]) {
    assert.equal(checkCounter(history(...adds, ...read(sum))).valid, false);
  }
  // Only final reads count.
  const early = history(...op(1, "read", null, 0), ...adds, ...read(5));
  assert.equal(checkCounter(early).valid, true);
});

Deno.test("counter: an out-of-bounds read is invalid, although Maelstrom passes it", async (t) => {
  const early = (value: number) =>
    checkCounter(history(
      ...op(0, "add", 5, 5, "info"),
      ...op(0, "add", -2),
      ...op(0, "add", 100, 100, "fail"),
      ...op(1, "read", null, value),
      ...op(0, "add", 40),
      ...op(1, "read", null, 43, "ok", { final: true }),
    ));
  for (const value of [-2, 0, 3, 5]) {
    assert.deepEqual(
      [early(value).valid, early(value).asMaelstrom],
      [true, undefined],
    );
  }
  for (const value of [-3, 6, 43, 105]) {
    const { valid, asMaelstrom, anomalies = [], explanation } = early(value);
    assert.deepEqual([valid, asMaelstrom?.valid], [false, true]);
    assert.deepEqual(anomalies[0].operations, [7]);
    await wording.assert(t, `${explanation}`);
  }
});

Deno.test("counter: the result is unknown without a final read", async (t) => {
  const { valid, asMaelstrom, explanation } = checkCounter(history(
    ...op(0, "add", 5),
    ...op(1, "read", null, 5),
    ...op(1, "read", null, null, "fail", { final: true }),
  ));
  assert.deepEqual([valid, asMaelstrom?.valid], ["unknown", true]);
  await wording.assert(t, `${explanation}`);
});

Deno.test("counter: sums above 2^53 are exact", () => {
  const delta = 2 ** 53 - 1;
  const read = (value: unknown) =>
    checkCounter(history(
      ...op(0, "add", delta),
      ...op(0, "add", delta),
      ...op(0, "read", null, value, "ok", { final: true }),
    ));
  const sum = 2n * BigInt(delta);
  assert.equal(read(sum).valid, true);
  assert.equal(read(sum + 1n).valid, false);
  assert.equal(read("7").valid, false);
});

Deno.test("counter: an indeterminate add excuses only the first round of final reads", () => {
  const read = (value: number, marks: Partial<Op> = {}) =>
    op(1, "read", null, value, "ok", { final: true, ...marks });
  const again = (value: number) => read(value, { again: true });
  const check = (type: Op["type"], ...reads: ReturnType<typeof op>[]) => {
    const events = history(...op(0, "add", 5, 5, type), ...reads.flat());
    const { valid } = checkCounter(events, { checkConvergence: true });
    return [mayHavePendingAdds(events), valid];
  };
  assert.deepEqual(check("info", read(0), read(5)), [true, true]);
  const late = [read(0), read(5), again(5)];
  assert.deepEqual(check("info", ...late, again(5))[1], true);
  assert.deepEqual(check("info", ...late, again(0))[1], false);
  assert.deepEqual(check("info", read(5), read(5)), [false, true]);
  assert.deepEqual(check("ok", read(0), read(5)), [false, false]);
  assert.deepEqual(check("fail", read(0), read(5)), [false, false]);
});
