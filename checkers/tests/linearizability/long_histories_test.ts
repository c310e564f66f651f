/** Tests the explanation of violations that lie beyond the search's reach. */
import assert from "node:assert/strict";
import { type Event, history, op } from "@glomers/test-support/histories";
import { partsOf } from "../../checks/linearizability/calls.ts";
import { Budget } from "../../checks/linearizability/explain/budget.ts";
import { decideFromAnyStart } from "../../checks/linearizability/initial_values.ts";
import { keyValue } from "../../checks/linearizability/models/key_value.ts";
import { casRegister } from "../../checks/linearizability/models/register.ts";
import { intervalsIn } from "../../checks/linearizability/part.ts";
import { decide } from "../../checks/linearizability/parts.ts";
import {
  DEFAULT_LIMITS,
  linearize,
} from "../../checks/linearizability/search/linearize.ts";
import { PrefixIndex } from "../../checks/linearizability/search/prefix_index.ts";

const read = (value: unknown) => op(2, "read", null, value);

/** Writes and reads the values from 10 to 109. */
const rounds = Array.from(
  { length: 100 },
  (_, i) => [...op(0, "write", 10 + i), ...read(10 + i)],
).flat();

/** Returns the initial value that is inferred if a late read is stale. */
function inferredStart(opening: readonly Event[]): string | undefined {
  const events = history(...opening, ...rounds, ...read(100));
  const parts = partsOf(events, casRegister, false);
  const limits = { ...DEFAULT_LIMITS, configurations: 20 };
  const decided = decideFromAnyStart(
    events,
    casRegister,
    { found: casRegister.onlyIn, left: casRegister.result },
    parts,
    false,
    limits,
    decide(casRegister, parts, limits),
  );
  assert.equal(decided.decisions[0].isBeyondSearch, true);
  return decided.parts[0].init;
}

Deno.test("long histories: an initial value that blames an early read is rejected", () => {
  // The slow read of 0 could have run first, but the other read saw no value.
  const [request, result] = op(1, "read", null, 0);
  const opening = [request, ...read(null), ...op(0, "write", 0), result];
  assert.equal(inferredStart(opening), undefined);
});

Deno.test("long histories: an initial value that explains an early read is chosen", () => {
  assert.equal(inferredStart(read(7)), "7");
});

Deno.test("long histories: a monitor decides a prefix that the budget cannot search", () => {
  for (const [value, expected] of [[109, true], [100, false]] as const) {
    const events = history(...rounds, ...read(value));
    const intervals = intervalsIn(partsOf(events, casRegister, false)[0]);
    const budget = new Budget(intervals.length + 5);
    assert.equal(budget.isLinearizable(casRegister, intervals), expected);
  }
});

Deno.test("long histories: the lookahead of kv does not try every state with every read", () => {
  const count = 200;
  const intervals = Array.from({ length: 2 * count }, (_, i) => ({
    operation: { f: i % 2 ? "get" : "put", value: `${i >> 1};` } as const,
    begin: 2 * i,
    end: 2 * i + 1,
  }));
  let calls = 0;
  const model: typeof keyValue = {
    ...keyValue,
    mayLeadTo: (...args) => (calls++, keyValue.mayLeadTo!(...args)),
  };
  assert.equal(linearize(model, intervals).linearizable, true);
  assert.ok(calls < 20 * count, `${calls} calls`);
});

Deno.test("a prefix index agrees with comparing every text", () => {
  const texts = ["ab", "", "b", "a", "abc", "ab", "ba", "é", "\uffff"];
  const index = new PrefixIndex(texts.map((text) => [text, text] as const));
  for (const query of [...texts, "abcd", "aa", "c"]) {
    assert.deepEqual(
      index.startingWith(query),
      texts.filter((text) => text.startsWith(query)).sort(),
    );
    assert.deepEqual(
      index.prefixesOf(query),
      texts.filter((text) => query.startsWith(text)).sort(),
    );
  }
});
