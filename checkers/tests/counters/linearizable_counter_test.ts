import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { checkLinearizableCounter } from "../../checks/counters/linearizable_counter.ts";
import { checkCounter } from "../../checks/counters/counter.ts";
import { anomalyTypes } from "../../findings/result.ts";
import { type History } from "../../history/history.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { concurrent, isLinearizable } from "../oracles/linear_orders.ts";
import { loadWording, sized, trials } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const check = (...events: readonly Event[]) =>
  checkLinearizableCounter(history(...events));

Deno.test("counter: verdicts match those in Jepsen's tests", () => {
  const begin = (process: number, f: string, value?: number): Event => ({
    process,
    type: "invoke",
    f,
    value,
  });
  const end = (process: number, f: string, value?: number): Event => ({
    ...begin(process, f, value),
    type: "ok",
  });
  assert.equal(check(...op(0, "read", null, 0)).valid, true);
  assert.equal(check(...op(0, "read", null, 1)).valid, false);
  assert.equal(
    check(...op(0, "add", 1, 1, "fail"), ...op(0, "read", null, 0)).valid,
    true,
  );
  const unended = check(
    begin(0, "add", 1),
    ...op(1, "read", null, 0),
    ...op(1, "read", null, 1),
  );
  assert.equal(unended.valid, true);
  const interleaved = check(
    begin(0, "read"),
    begin(1, "add", 1),
    begin(2, "read"),
    begin(3, "add", 2),
    begin(4, "read"),
    begin(5, "add", 4),
    begin(6, "read"),
    begin(7, "add", 8),
    begin(8, "read"),
    end(0, "read", 6),
    end(1, "add", 1),
    end(2, "read", 0),
    end(3, "add", 2),
    end(4, "read", 3),
    end(5, "add", 4),
    end(6, "read", 100),
    end(7, "add", 8),
    end(8, "read", 15),
  );
  assert.equal(interleaved.valid, false);
  assert.deepEqual(interleaved.details?.errors, [[0, 100, 15]]);
  const rolling = check(
    begin(0, "read"),
    begin(1, "add", 1),
    end(0, "read", 0),
    begin(0, "read"),
    end(1, "add", 1),
    begin(1, "add", 2),
    end(0, "read", 3),
    begin(0, "read"),
    end(1, "add", 2),
    end(0, "read", 5),
  );
  assert.equal(rolling.valid, false);
  assert.deepEqual(rolling.details?.errors, [[1, 5, 3]]);
});

Deno.test("counter: a read that misses a completed add is invalid, even if it is not final", async (t) => {
  const stale = check(
    ...op(0, "add", 2),
    ...op(1, "read", null, 0),
    ...op(1, "read", null, 2),
  );
  assert.equal(stale.valid, false);
  assert.deepEqual(anomalyTypes(stale), ["out-of-bounds"]);
  assert.equal(stale.asMaelstrom, undefined);
  await wording.assert(t, `${stale.explanation}`);
});

Deno.test("counter: a negative add may lower a read", async (t) => {
  const crashed = [...op(0, "add", 5), ...op(1, "add", -3, -3, "info")];
  for (const [value, valid] of [[5, true], [2, true], [1, false]]) {
    const result = check(...crashed, ...op(2, "read", null, value));
    assert.equal(result.valid, valid);
    await wording.assert(t, `${result.notes}`);
  }
});

Deno.test("counter: decreasing reads are invalid even if each is within bounds", () => {
  const back = check(
    { process: 0, type: "invoke", f: "add", value: 7 },
    { process: 3, type: "invoke", f: "add", value: 9 },
    ...op(1, "read", null, 7),
    ...op(2, "read", null, 0),
  );
  assert.deepEqual(anomalyTypes(back), ["non-monotonic"]);
  assert.equal(back.asMaelstrom?.valid, true);
});

Deno.test("counter: an add that cannot be ordered among the reads is reported", async (t) => {
  // The first read includes the first add, so the second read must include
  // both.
  const crowded = check(
    { process: 0, type: "invoke", f: "add", value: 1 },
    ...op(1, "read", null, 1),
    ...op(2, "add", 1),
    ...op(1, "read", null, 1),
    { process: 0, type: "ok", f: "add", value: 1 },
  );
  assert.deepEqual(anomalyTypes(crowded), ["no-order"]);
  await wording.assert(t, `${crowded.explanation}`);
});

Deno.test("counter: the result is unknown if nothing was read", async (t) => {
  const result = check(...op(0, "add", 1), ...op(1, "read", null, null));
  assert.equal(result.valid, "unknown");
  await wording.assert(t, `${result.explanation}`);
  assert.equal(check(...op(0, "read", null, "7")).valid, false);
});

Deno.test("counter: sums above 2^53 are exact", () => {
  const delta = 2 ** 53 - 1;
  const adds = [...op(0, "add", delta), ...op(0, "add", delta)];
  const sum = 2n * BigInt(delta);
  assert.equal(check(...adds, ...op(0, "read", null, sum)).valid, true);
  assert.equal(check(...adds, ...op(0, "read", null, sum + 1n)).valid, false);
});

/** Generates concurrent histories of adds and reads with the given values. */
const histories = (deltas: readonly number[], reads: readonly number[]) =>
  concurrent(
    fc.oneof(
      fc.constantFrom(...deltas).map((value) => ({ f: "add", value })),
      fc.constantFrom(...reads).map((result) => ({
        f: "read",
        value: null,
        result,
      })),
    ),
    { maxLength: 7 },
  );

/** Checks linearizability by trying every order. */
const isCounter = (history: History) =>
  isLinearizable(history, 0, (state, { f, value, result }) => {
    if (f === "add") return state + Number(value);
    return result === undefined || result === state ? state : undefined;
  });

const hasRead = (history: History) =>
  history.some(({ f, type }) => f === "read" && type === "ok");

/**
 * Replaces each read's result with a value between its lower and upper bounds.
 */
const inBounds = (history: History, choices: readonly number[]): History =>
  history.map((op, i) => {
    if (op.f !== "read" || op.type !== "ok") return op;
    const begin = history.findIndex(({ process, type }) =>
      process === op.process && type === "invoke"
    );
    const failed = new Set(
      history.filter(({ type }) => type === "fail").map((event) =>
        event.process
      ),
    );
    const count = (type: string, end: number) =>
      history.filter((event, at) =>
        event.f === "add" && event.type === type && at < end &&
        !failed.has(event.process)
      ).length;
    const [least, most] = [count("ok", begin), count("invoke", i)];
    const chosen = choices[Number(op.process)] % (most - least + 1);
    return { ...op, value: least + chosen };
  });

Deno.test("counter: reads within bounds are invalid exactly if no order exists", async () => {
  const generated = fc.tuple(
    histories([1], [0]),
    fc.array(fc.nat(9), { minLength: 7, maxLength: 7 }),
  ).map(([history, choices]) => inBounds(history, choices));
  const verdicts = new Map<unknown, number>();
  await fc.assert(
    fc.property(generated, (history) => {
      fc.pre(hasRead(history));
      const { valid, details: { errors } = {} } = checkLinearizableCounter(
        history,
      );
      assert.deepEqual(errors, []);
      assert.equal(valid, isCounter(history));
      verdicts.set(valid, (verdicts.get(valid) ?? 0) + 1);
    }),
    { numRuns: sized({ quick: 300, full: 3000 }) },
  );
  assert(
    (verdicts.get(false) ?? 0) > sized({ quick: 3, full: 30 }),
    "the histories are all alike",
  );
});

for (const unit of [1, -2]) {
  Deno.test(`counter: with adds of ${unit}, a history is invalid exactly if no order exists`, async () => {
    const generated = histories([unit], [0, unit, 2 * unit, 3 * unit]);
    await fc.assert(
      fc.property(generated, (history) => {
        fc.pre(hasRead(history));
        const { valid } = checkLinearizableCounter(history);
        assert.equal(valid, isCounter(history));
      }),
      trials(3000),
    );
  });
}

Deno.test("counter: with different deltas, no linearizable history is invalid", async () => {
  const generated = histories([1, 2, -1, 3], [-1, 0, 1, 2, 3]);
  await fc.assert(
    fc.property(generated, (history) => {
      fc.pre(hasRead(history) && isCounter(history));
      assert.equal(checkLinearizableCounter(history).valid, true);
    }),
    trials(2000),
  );
});

Deno.test("counter: a read must be a possible sum of adds that differ", () => {
  const adds = [...op(0, "add", 10), ...op(1, "add", 100, 100, "info")];
  const open: Event = { process: 2, type: "invoke", f: "add", value: -3 };
  for (let value = 7; value <= 110; value++) {
    const { valid } = check(...adds, open, ...op(0, "read", null, value));
    assert.equal(valid, [7, 10, 107, 110].includes(value), `${value}`);
  }
});

Deno.test("counter: a final read gets the verdict of pn-counter", async () => {
  const outcome = fc.constantFrom("ok", "info", "fail" as const);
  const add = fc.tuple(fc.constantFrom(-50, -7, 14, 21, 700), outcome);
  const adds = fc.array(add, { maxLength: 40, size: "max" });
  const offset = fc.integer({ min: -60, max: 60 });
  await fc.assert(fc.property(adds, offset, (adds, offset) => {
    const sum = adds.filter(([, type]) => type === "ok")
      .reduce((sum, [delta]) => sum + delta, offset);
    const events = history(
      ...adds.flatMap(([delta, type], i) => op(i, "add", delta, delta, type)),
      ...op(99, "read", null, sum).map((event) => ({ ...event, final: true })),
    );
    assert.equal(
      checkLinearizableCounter(events).valid,
      checkCounter(events).valid,
    );
  }));
});
