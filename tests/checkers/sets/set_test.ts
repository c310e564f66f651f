import assert from "node:assert/strict";
import fc from "fast-check";
import { checkCausalReverse } from "../../../checkers/workloads/causal_reverse.ts";
import { anomalyTypes } from "../../../checkers/result.ts";
import { checkSet } from "../../../checkers/sets/set.ts";
import { checkSetFull } from "../../../checkers/sets/set_full.ts";
import { type History } from "../../../checkers/history.ts";
import { type Event, history, op } from "../../support/history.ts";
import {
  concurrent,
  isLinearizable,
} from "../../support/oracles/linear_orders.ts";
import { trials, tries } from "../../support/tries.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const last = (...events: readonly Event[]) => checkSet(history(...events));

Deno.test("set: Jepsen's test case has the same verdict, except for failed adds", (t) => {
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
  wording.assert(t, `${aborted.explanation}`);
});

Deno.test("set: an add acknowledged after the last read began may be absent", (t) => {
  const [begin, end] = op(1, "read", null, []);
  const { valid, asMaelstrom, notes } = last(begin, ...op(0, "add", 7), end);
  assert.deepEqual([valid, asMaelstrom?.valid], [true, false]);
  wording.assert(t, `${notes}`);
});

Deno.test("set: an element that is added only after the last read is unexpected in it", () => {
  const early = last(...op(1, "read", null, [7]), ...op(0, "add", 7));
  assert.deepEqual(anomalyTypes(early), ["unexpected"]);
  assert.equal(early.valid, false);
});

Deno.test("set: the result is unknown without a successful read", (t) => {
  assert.equal(last(...op(0, "add", 1)).valid, "unknown");
  const answer = last(...op(0, "add", 1), ...op(0, "read", null, null));
  assert.equal(answer.valid, "unknown");
  wording.assert(t, `${answer.explanation}`);
});

Deno.test("set: only the last read counts, which a note says", (t) => {
  const { valid, notes } = last(
    ...op(0, "add", [0, "a"]),
    ...op(1, "read", null, []),
    ...op(1, "read", null, [[0, "a"]]),
  );
  assert.equal(valid, true);
  wording.assert(t, `${notes}`);
});

// --------------------------------------------------------------- of every read

const full = (
  events: readonly Event[],
  linearizable?: boolean,
) => checkSetFull(history(...events), { add: "add", linearizable });

Deno.test("set-full: an element whose add failed is found in a read, unless another add of it may have worked", () => {
  const failed = op(0, "add", 7, 7, "fail");
  const read = op(1, "read", null, [7]);
  const aborted = full([...failed, ...read]);
  assert.deepEqual(anomalyTypes(aborted), ["aborted"]);
  assert.deepEqual([aborted.valid, aborted.asMaelstrom?.valid], [false, true]);
  const again = op(2, "add", 7, 7, "info");
  assert.equal(full([...failed, ...again, ...read]).valid, true);
});

Deno.test("set-full: a stale read is invalid only if the set is to be linearizable", () => {
  const stale = [
    ...op(0, "add", 7),
    ...op(1, "read", null, []),
    ...op(1, "read", null, [7]),
  ];
  assert.equal(full(stale).valid, true);
  const asked = full(stale, true);
  assert.deepEqual(anomalyTypes(asked), ["stale"]);
  assert.equal(asked.asMaelstrom, undefined);
  // Jepsen counts in whole ms.
  const fast = history(...stale).map((op) => ({ ...op, time: op.index }));
  const result = checkSetFull(fast, { add: "add", linearizable: true });
  assert.deepEqual([result.valid, result.asMaelstrom?.valid], [false, true]);
});

Deno.test("set-full: incomparable reads are not linearizable", (t) => {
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
  wording.assert(t, `${explanation}`);
});

const readOf = (elements: number[]) =>
  fc.subarray(elements).map((result) => ({ f: "read", value: null, result }));

/** Adds of three elements, each once, and reads of any of them. */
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

/** The same of two elements, each as often as may be. */
const againAndAgain = concurrent(
  fc.oneof(
    fc.constantFrom(0, 1).map((value) => ({ f: "add", value })),
    readOf([0, 1]),
  ),
  { maxLength: 7 },
);

/** Tries all orders. */
const isSet = (history: History) =>
  isLinearizable(history, "", (state, { f, value, result }) => {
    const elements = state.split(",").filter((it) => it !== "");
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
    ["exactly what no order explains is not linearizable", eachOnce],
    ["so it is where elements are added again", againAndAgain],
  ] as const
) {
  Deno.test(`set-full: ${title}`, () => {
    const verdicts = new Map<unknown, number>();
    fc.assert(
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

Deno.test("set-full: adding an element again does not excuse a stale read", (t) => {
  const missed = [...op(0, "add", 7), ...op(1, "read", null, [])];
  const again = [...op(0, "add", 7), ...op(1, "read", null, [7])];
  assert.equal(full([...missed, ...again]).valid, true);
  const { valid, asMaelstrom, explanation } = full([...missed, ...again], true);
  assert.deepEqual([valid, asMaelstrom?.valid], [false, true]);
  wording.assert(t, `${explanation}`);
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

Deno.test("causal-reverse: the verdicts of Jepsen's own tests", (t) => {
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
  wording.assert(t, `${bad.explanation}`);
});

Deno.test("causal-reverse: writes at the same time may be seen in any order", () => {
  const [[begin1, end1], [begin2, end2]] = [
    op(0, "write", 1),
    op(1, "write", 2),
  ];
  const both = [begin1, begin2, end1, end2];
  for (const value of [[], [1], [2], [1, 2]]) {
    assert.equal(reverse(...both, ...op(2, "read", null, value)).valid, true);
  }
});

Deno.test("causal-reverse: keys are checked separately", (t) => {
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
  wording.assert(t, `${bad.explanation}`);
});

Deno.test("causal-reverse: unwritten values produce a note, and no reads an unknown result", (t) => {
  const { valid, notes } = reverse(
    ...op(0, "write", 425),
    ...op(0, "read", null, [2, 10, 425]),
  );
  assert.equal(valid, true);
  wording.assert(t, `${notes}`);
  assert.equal(reverse(...op(0, "write", 1)).valid, "unknown");
});
