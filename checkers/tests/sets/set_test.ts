import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { checkCausalReverse } from "../../checks/workloads/causal_reverse.ts";
import { anomalyTypes } from "../../findings/result.ts";
import { checkSet } from "../../checks/sets/set.ts";
import { checkSetFull } from "../../checks/sets/set_full.ts";
import { type History } from "../../history/history.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { concurrent, isLinearizable } from "../oracles/linear_orders.ts";
import { loadWording, trials, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const last = (...events: readonly Event[]) => checkSet(history(...events));

Deno.test("set: Jepsen's test case has the same verdict, except for failed adds", async (t) => {
  const adds = [
    ...op(0, "add", 0),
    ...op(0, "add", 1),
    ...op(1, "add", 10, 10, "info"),
    ...op(2, "add", 11, 11, "info"),
    ...op(3, "add", 20, 20, "fail"),
    ...op(3, "add", 21, 21, "fail"),
  ];
  const { valid, asMaelstrom, details } = last(
    ...adds,
    ...op(4, "read", null, [0, 10, 20, 30]),
  );
  assert.deepEqual([valid, asMaelstrom], [false, undefined]);
  assert.deepEqual(details, {
    attemptCount: 6,
    acknowledgedCount: 2,
    okCount: 2,
    lostCount: 1,
    lost: [1],
    unexpectedCount: 1,
    unexpected: [30],
    abortedCount: 1,
    aborted: [20],
    recoveredCount: 1,
    recovered: [10],
  });
  const aborted = last(...adds, ...op(4, "read", null, [0, 1, 20]));
  assert.deepEqual(anomalyTypes(aborted), ["aborted"]);
  assert.deepEqual([aborted.valid, aborted.asMaelstrom?.valid], [false, true]);
  await wording.assert(t, `${aborted.explanation}`);
});

Deno.test("set: an add acknowledged after the last read began may be absent", async (t) => {
  const [begin, end] = op(1, "read", null, []);
  const { valid, asMaelstrom, notes } = last(begin, ...op(0, "add", 7), end);
  assert.deepEqual([valid, asMaelstrom?.valid], [true, false]);
  await wording.assert(t, `${notes}`);
});

Deno.test("set: an element that is read before its add began is unexpected", () => {
  const early = last(...op(1, "read", null, [7]), ...op(0, "add", 7));
  assert.deepEqual(anomalyTypes(early), ["unexpected"]);
  assert.equal(early.valid, false);
});

Deno.test("set: the result is unknown without a successful read", async (t) => {
  assert.equal(last(...op(0, "add", 1)).valid, "unknown");
  const answer = last(...op(0, "add", 1), ...op(0, "read", null, null));
  assert.equal(answer.valid, "unknown");
  await wording.assert(t, `${answer.explanation}`);
});

Deno.test("set: only the last read is checked, with a note", async (t) => {
  const { valid, notes } = last(
    ...op(0, "add", [0, "a"]),
    ...op(1, "read", null, []),
    ...op(1, "read", null, [[0, "a"]]),
  );
  assert.equal(valid, true);
  await wording.assert(t, `${notes}`);
});

// -------------------------------------------------------------------- set-full

const full = (
  events: readonly Event[],
  linearizable?: boolean,
) => checkSetFull(history(...events), { add: "add", linearizable });

Deno.test("set-full: reading an element is invalid if every add of it failed", () => {
  const failed = op(0, "add", 7, 7, "fail");
  const read = op(1, "read", null, [7]);
  const aborted = full([...failed, ...read]);
  assert.deepEqual(anomalyTypes(aborted), ["aborted"]);
  assert.deepEqual([aborted.valid, aborted.asMaelstrom?.valid], [false, true]);
  const again = op(2, "add", 7, 7, "info");
  assert.equal(full([...failed, ...again, ...read]).valid, true);
});

Deno.test("set-full: a stale read is invalid only if linearizability is required", () => {
  const stale = [
    ...op(0, "add", 7),
    ...op(1, "read", null, []),
    ...op(1, "read", null, [7]),
  ];
  assert.equal(full(stale).valid, true);
  const strict = full(stale, true);
  assert.deepEqual(anomalyTypes(strict), ["stale"]);
  assert.equal(strict.asMaelstrom, undefined);
  // Jepsen counts in whole ms.
  const fast = history(...stale).map((op) => ({ ...op, time: op.index }));
  const result = checkSetFull(fast, { add: "add", linearizable: true });
  assert.deepEqual([result.valid, result.asMaelstrom?.valid], [false, true]);
});

Deno.test("set-full: incomparable reads are not linearizable", async (t) => {
  const adds: Event[] = [7, 8].map((value, process) => ({
    process,
    type: "invoke",
    f: "add",
    value,
  }));
  const fork = [
    ...adds,
    { process: 2, type: "invoke", f: "read" } as const,
    ...op(3, "read", null, [8]),
    { process: 2, type: "ok", f: "read", value: [7] } as const,
  ];
  assert.equal(full(fork).valid, true);
  const { valid, explanation, asMaelstrom } = full(fork, true);
  assert.deepEqual([valid, asMaelstrom?.valid], [false, true]);
  await wording.assert(t, `${explanation}`);
});

const readOf = (elements: number[]) =>
  fc.subarray(elements).map((result) => ({ f: "read", value: null, result }));

/** Histories of reads and of adds in which each element is added once. */
const eachOnce = concurrent(
  fc.oneof(fc.constant({ f: "add", value: null }), readOf([0, 1, 2])),
  { maxLength: 7 },
).map((history): History => {
  const adders = history.filter(({ f, type }) =>
    f === "add" && type === "invoke"
  )
    .map(({ process }) => process);
  return history.map((op) =>
    op.f === "add" ? { ...op, value: adders.indexOf(op.process) } : op
  );
});

/** Histories in which two elements may be added repeatedly. */
const repeatedAdds = concurrent(
  fc.oneof(
    fc.constantFrom(0, 1).map((value) => ({ f: "add", value })),
    readOf([0, 1]),
  ),
  { maxLength: 7 },
);

/** Checks linearizability by trying every order. */
const isSet = (history: History) =>
  isLinearizable(history, "", (state, { f, value, result }) => {
    const elements = state.split(",").filter((element) => element !== "");
    if (f === "add") {
      return [...new Set([...elements, `${value}`])].sort().join();
    }
    const isRight = result === undefined || `${result}` === state;
    return isRight ? state : undefined;
  });

const hasRead = (history: History) =>
  history.some(({ f, type }) => f === "read" && type === "ok");

for (
  const [title, histories] of [
    ["the verdict matches a brute-force search", eachOnce],
    [
      "the verdict matches a brute-force search if adds are repeated",
      repeatedAdds,
    ],
  ] as const
) {
  Deno.test(`set-full: ${title}`, async () => {
    const verdicts = new Map<unknown, number>();
    await fc.assert(
      fc.property(histories, (history) => {
        fc.pre(hasRead(history));
        const { valid } = checkSetFull(history, {
          add: "add",
          linearizable: true,
        });
        assert.equal(valid !== false, isSet(history));
        verdicts.set(valid, (verdicts.get(valid) ?? 0) + 1);
      }),
      trials(3000),
    );
    for (const valid of [true, false]) {
      assert((verdicts.get(valid) ?? 0) > tries(100));
    }
  });
}

Deno.test("set-full: adding an element again does not excuse a stale read", async (t) => {
  const missed = [...op(0, "add", 7), ...op(1, "read", null, [])];
  const again = [...op(0, "add", 7), ...op(1, "read", null, [7])];
  assert.equal(full([...missed, ...again]).valid, true);
  const { valid, asMaelstrom, explanation } = full([...missed, ...again], true);
  assert.deepEqual([valid, asMaelstrom?.valid], [false, true]);
  await wording.assert(t, `${explanation}`);
});

Deno.test("set-full: a later add does not excuse an aborted read", () => {
  const failed = op(0, "add", 7, 7, "fail");
  const read = op(1, "read", null, [7]);
  const result = full([...failed, ...read, ...op(0, "add", 7), ...read]);
  assert.deepEqual(anomalyTypes(result), ["aborted"]);
  assert.equal(result.asMaelstrom?.valid, true);
});

// -------------------------------------------------------------- causal reverse

const reverse = (...events: readonly Event[]) =>
  checkCausalReverse(history(...events));

Deno.test("causal-reverse: verdicts match those in Jepsen's tests", async (t) => {
  const two = [...op(0, "write", 1), ...op(0, "write", 2)];
  assert.equal(reverse(...two, ...op(0, "read", null, [1, 2])).valid, true);
  assert.equal(reverse(...two, ...op(0, "read", null, [1])).valid, true);
  const bad = reverse(...two, ...op(0, "read", null, [2]));
  assert.equal(bad.valid, false);
  assert.deepEqual(bad.details, {
    readCount: 1,
    errorCount: 1,
    errors: [{
      index: 5,
      process: 0,
      missing: [1],
      missingCount: 1,
      expectedCount: 1,
    }],
  });
  await wording.assert(t, `${bad.explanation}`);
});

Deno.test("causal-reverse: concurrent writes may become visible in any order", () => {
  const [[begin1, end1], [begin2, end2]] = [
    op(0, "write", 1),
    op(1, "write", 2),
  ];
  const both = [begin1, begin2, end1, end2];
  for (const value of [[], [1], [2], [1, 2]]) {
    assert.equal(reverse(...both, ...op(2, "read", null, value)).valid, true);
  }
});

Deno.test("causal-reverse: keys are checked separately", async (t) => {
  const keyed = (k: number, process: number, f: string, value: unknown) =>
    op(process, f, [k, f === "read" ? null : value], [k, value]);
  const writes = [...keyed(0, 0, "write", 1), ...keyed(1, 0, "write", 2)];
  assert.equal(
    reverse(...writes, ...keyed(1, 1, "read", [2])).valid,
    true,
  );
  const bad = reverse(
    ...writes,
    ...keyed(1, 0, "write", 3),
    ...keyed(1, 1, "read", [3]),
    ...keyed(0, 1, "read", [1]),
  );
  assert.deepEqual([bad.valid, bad.evidence?.at(0)?.kind], [
    false,
    "operations",
  ]);
  await wording.assert(t, `${bad.explanation}`);
});

Deno.test("causal-reverse: unwritten values get a note, and a history without reads is unknown", async (t) => {
  const { valid, notes } = reverse(
    ...op(0, "write", 425),
    ...op(0, "read", null, [2, 10, 425]),
  );
  assert.equal(valid, true);
  await wording.assert(t, `${notes}`);
  assert.equal(reverse(...op(0, "write", 1)).valid, "unknown");
});
