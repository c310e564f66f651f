import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { type BankOptions, checkBank } from "../../checks/workloads/bank.ts";
import { anomalyTypes } from "../../findings/result.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const read = (balances: unknown) => op(1, "read", null, balances);
const move = (from: unknown, to: unknown, amount: number) =>
  op(0, "transfer", { from, to, amount });
const check = (events: readonly Event[], options?: BankOptions) =>
  checkBank(history(...events), options);

Deno.test("bank: each kind of error has Jepsen's name", async (t) => {
  const accounts = [0, 1, 2];
  const checkRead = (balances: unknown, more: BankOptions = {}) =>
    check(read(balances), { accounts, totalAmount: 100, ...more });
  assert.equal(checkRead({ 0: 60, 1: 30, 2: 10 }).valid, true);
  assert.equal(checkRead([[0, 60], [1, 40]]).valid, true); // pairs, and one is empty
  const rows = [{ id: 0, balance: 60 }, { id: 1, balance: 40 }];
  assert.equal(checkRead(rows).valid, true);
  const wrong: [unknown, string][] = [
    [rows.slice(1), "wrong-total"],
    [{ 0: 90, 3: 10 }, "unexpected-key"],
    [{ 0: 90, 1: null, 2: 10 }, "nil-balance"],
    [{ 0: 90, 1: 0, 2: 11 }, "wrong-total"],
    [{ 0: 90, 1: -1, 2: 11 }, "negative-value"],
  ];
  for (const [balances, type] of wrong) {
    const result = checkRead(balances);
    assert.deepEqual([result.valid, anomalyTypes(result)], [false, [type]]);
    await wording.assert(t, `${result.explanation}`);
  }
  const allowed = checkRead({ 0: 90, 1: -1, 2: 11 }, {
    allowNegativeBalances: true,
  });
  assert.equal(allowed.valid, true);
});

Deno.test("bank: missing options are inferred and noted", async (t) => {
  const good = check([
    ...read({ a: 10, b: 0 }),
    ...move("a", "c", 3),
    ...read({ a: 7, b: 0, c: 3 }),
  ]);
  assert.equal(good.valid, true);
  await wording.assert(t, `${good.notes}`);
  const foreign = check([...read({ a: 10 }), ...read({ a: 10, x: 0 })]);
  assert.deepEqual(anomalyTypes(foreign), ["unexpected-key"]);
  // Account names are not checked if transfers have a custom form.
  const custom = op(0, "transfer", ["a", "x", 1]);
  const unknown = check([
    ...read({ a: 10 }),
    ...custom,
    ...read({ a: 9, x: 1 }),
  ]);
  assert.equal(unknown.valid, true);
});

Deno.test("bank: errors are counted as Jepsen counts them", () => {
  const { details } = check([
    ...read({ 0: 10, 1: 0 }),
    ...read({ 0: 11, 1: 0 }),
    ...read({ 0: 2, 1: 0 }),
    ...read({ 0: 13, 1: 0 }),
  ]);
  const [first, lowest, last] = [[3, 11], [5, 2], [7, 13]].map(
    ([index, total]) => ({
      index,
      process: 1,
      value: { 0: total, 1: 0 },
      total,
    }),
  );
  assert.deepEqual(details, {
    readCount: 4,
    errorCount: 3,
    totalAmount: 10,
    firstError: first,
    errors: {
      "wrong-total": { count: 3, first, last, lowest, highest: last },
    },
  });
});

Deno.test("bank: the first wrong total lists the transfers since the last correct read", async (t) => {
  const lost = { from: "a", to: "b", amount: 3 };
  const { explanation = [] } = check([
    ...move("a", "b", 1),
    ...read({ a: 9, b: 1 }),
    ...op(0, "transfer", lost, lost, "info"),
    ...read({ a: 6, b: 1 }),
    ...move("a", "b", 2),
    ...read({ a: 4, b: 3 }),
  ], { totalAmount: 10 });
  await wording.assert(t, explanation[0]);
  await wording.assert(t, explanation[1]);
});

Deno.test("bank: sums above 2^53 are exact, and fractions cannot be checked", async (t) => {
  const big = 2n ** 60n;
  const moved = [...read({ 0: big, 1: 1 }), ...read({ 0: big + 1n, 1: 0 })];
  assert.equal(check(moved).valid, true);
  const lost = [...read({ 0: big, 1: 1 }), ...read({ 0: big, 1: 0 })];
  assert.equal(check(lost).valid, false);
  const odd = check(read({ 0: 1.5 }));
  assert.equal(odd.valid, "unknown");
  await wording.assert(t, `${odd.explanation}`);
  assert.equal(check(move(0, 1, 2)).valid, "unknown");
});

Deno.test("bank: a read is invalid exactly if it includes half a transfer", async () => {
  const transfers = fc.array(
    fc.record({
      from: fc.nat(3),
      to: fc.nat(3),
      amount: fc.integer({ min: 1 }),
    }),
    { minLength: 1, maxLength: 20 },
  );
  await fc.assert(fc.property(transfers, fc.nat(), (transfers, n) => {
    const states = [[100, 100, 100, 100]];
    for (const { from, to, amount } of transfers) {
      const next = [...states[states.length - 1]];
      next[from] -= amount;
      next[to] += amount;
      states.push(next);
    }
    const options = { allowNegativeBalances: true };
    const reads = states.flatMap((state) => read({ ...state }));
    assert.equal(check(reads, options).valid, true);
    const { from, amount } = transfers[n % transfers.length];
    const half = [...states[n % transfers.length]];
    half[from] -= amount;
    assert.equal(check([...reads, ...read({ ...half })], options).valid, false);
  }));
});
