import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { type History, pairs } from "../../history/history.ts";
import { checkRwRegister } from "../oracles/txn_checkers.ts";
import { transactionHistory } from "@glomers/test-support/histories";
import { randomTransactions } from "../oracles/txn_histories.ts";
import { loadWording, sized } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const check = (model: string, history: History) =>
  checkRwRegister(history, { consistencyModels: [model] });

const models = [
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
  "PRAM",
];

/** Each history with its expected verdicts, in the order of `models`. */
const examples: Readonly<Record<string, [string, ...unknown[]]>> = {
  "a causally consistent history satisfies every guarantee": [
    `
    1: w x 1
    1: r x 1
    2: r x 1, w x 2
    2: r x 2`,
    true,
    true,
    true,
    true,
    true,
  ],
  "two sessions that each miss their own write": [
    `
    1: w x 1
    1: r x 2
    2: w x 2
    2: r x 1`,
    false,
    true,
    "unknown",
    "unknown",
    false,
  ],
  "two sessions that see writes in different orders": [
    `
    1: w x 1
    2: w x 2
    3: r x 1
    3: r x 2
    4: r x 2
    4: r x 1`,
    true,
    false,
    "unknown",
    "unknown",
    false,
  ],
  "a session that reads its own overwritten write": [
    `
    1: w x 1
    1: w x 2
    1: r x 1`,
    true,
    true,
    "unknown",
    "unknown",
    false,
  ],
  "a session that sees another session's writes in reverse order": [
    `
    1: w x 1
    1: w x 2
    2: r x 2
    2: r x 1`,
    true,
    true,
    "unknown",
    "unknown",
    false,
  ],
  "an effect without its cause": [
    `
    1: w x 1
    2: r x 1, w y 1
    3: r y 1, r x _`,
    true,
    true,
    "unknown",
    "unknown",
    "unknown",
  ],
};

for (const [name, [text, ...expected]] of Object.entries(examples)) {
  Deno.test(`session guarantees: ${name}`, async (t) => {
    const results = models.map((model) =>
      check(model, transactionHistory(text))
    );
    assert.deepEqual(results.map(({ valid }) => valid), expected);
    for (const { valid, asMaelstrom, findings } of results) {
      if (valid === true) continue;
      assert.equal(asMaelstrom?.valid, true);
      assert.equal(findings?.[0].type === "undecided", valid === "unknown");
      if (valid === false) await wording.assert(t, findings?.[0].details[0]);
    }
  });
}

Deno.test("session guarantees: a cycle of versions is explained", async (t) => {
  const { explanation, details } = check(
    "PRAM",
    transactionHistory("1: w x 1\n1: w x 2\n2: r x 2\n2: r x 1"),
  );
  assert.deepEqual(details?.anomalyTypes, ["session-order-violation"]);
  await wording.assert(t, explanation?.join("\n"));
});

type Order = readonly (readonly [before: unknown, after: unknown])[];

function isCyclic(order: Order): boolean {
  const after = new Map<unknown, Set<unknown>>();
  for (const [a, b] of order) {
    after.getOrInsertComputed(a, () => new Set()).add(b);
  }
  for (const reached of after.values()) {
    for (const b of reached) after.get(b)?.forEach((c) => reached.add(c));
  }
  return after.entries().some(([a, successors]) =>
    successors.has(a) || successors.has(null)
  );
}

/**
 * Checks by brute force whether each key has a version order that satisfies a
 * model.
 */
function isPossible(history: History, model: string): boolean {
  const before = new Map<unknown, [unknown, unknown][]>();
  const replaced = new Map<unknown, [unknown, unknown][]>();
  const earlier = new Map<string, unknown[]>();
  const committed = pairs(history).filter(({ complete }) =>
    complete?.type === "ok"
  );
  for (const { invoke, complete } of committed) {
    if (!Array.isArray(complete?.value)) {
      throw new TypeError("expected a transaction");
    }
    const mops: [string, unknown, unknown][] = complete.value;
    mops.forEach(([f, key, value], i) => {
      const isOwnWrite = mops.slice(0, i).some(([g, k, v]) =>
        g === "w" && k === key && v === value
      );
      if (f !== "r" || isOwnWrite) return;
      const name = `${invoke.process} ${key}`;
      for (const a of earlier.get(name) ?? []) {
        if (a === value) continue;
        before.getOrInsertComputed(key, () => []).push([a, value]);
      }
      const last = mops.findLastIndex(([g, k]) => g === "w" && k === key);
      if (value !== null && last > i && mops[last][2] !== value) {
        replaced.getOrInsertComputed(key, () => [])
          .push([value, mops[last][2]]);
      }
      if (value !== null && model === "monotonic-reads") {
        earlier.getOrInsertComputed(name, () => []).push(value);
      }
    });
    if (model === "monotonic-reads") continue;
    for (const [f, key, value] of mops) {
      const isLast = mops.findLast(([g, k]) => g === "w" && k === key)?.[2] ===
        value;
      if (f !== "w" || !isLast) continue;
      earlier.getOrInsertComputed(`${invoke.process} ${key}`, () => [])
        .push(value);
    }
  }
  return before.entries().every(([key, order]) => {
    const known = replaced.get(key) ?? [];
    return !isCyclic([...order, ...isCyclic(known) ? [] : known]);
  });
}

for (const model of ["read-your-writes", "monotonic-reads"]) {
  Deno.test(`session guarantees: ${model} agrees with a check of all pairs of operations`, async () => {
    let impossible = 0;
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const history = randomTransactions(`guarantees/${seed}`, "w");
        const { valid } = check(model, history);
        if (valid === "unknown") return;
        const expected = isPossible(history, model);
        if (!expected) impossible++;
        assert.equal(valid, expected);
      }),
      { numRuns: sized({ quick: 150, full: 1500 }) },
    );
    assert.ok(
      impossible > sized({ quick: 3, full: 30 }),
      `only ${impossible} were impossible`,
    );
  });
}
