/**
 * Tests the checkers of Jepsen's long-fork, causal, G2 and sequential tests.
 */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { checkCausalRegister } from "../../checks/workloads/causal_register.ts";
import { checkLongFork } from "../../checks/workloads/long_fork.ts";
import { anomalyTypes } from "../../findings/result.ts";
import {
  checkG2,
  checkSequential,
} from "../../checks/workloads/g2_and_sequential.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

// ------------------------------------------------------------------- long fork

const reads = (process: number, seen: Readonly<Record<string, unknown>>) =>
  op(
    process,
    "read",
    Object.keys(seen).map((key) => ["r", key, null]),
    Object.entries(seen).map(([key, value]) => ["r", key, value]),
  );
const write = (key: string, value = 1) => op(9, "write", [["w", key, value]]);
const fork = (...events: readonly Event[]) => checkLongFork(history(...events));

Deno.test("long-fork: the verdict matches that in Jepsen's test", async (t) => {
  const { valid, details, explanation, evidence } = fork(
    ...reads(0, { 0: 1, 1: 1, 2: null }),
    ...reads(1, { 2: 1, 0: 1, 1: null }),
  );
  assert.equal(valid, false);
  assert.deepEqual(details, {
    readsCount: 2,
    earlyReadCount: 0,
    lateReadCount: 0,
    forks: [[1, 3]],
  });
  await wording.assert(t, `${explanation}`);
  assert.equal(evidence?.length, 1);
});

Deno.test("long-fork: growing reads are valid, and groups are independent", async (t) => {
  const { valid, details, notes } = fork(
    ...write("x"),
    ...write("y"),
    ...reads(0, { x: null, y: null }),
    ...reads(0, { x: 1, y: null }),
    ...reads(0, { y: 1, x: 1 }),
    ...reads(0, { a: null, b: 1 }),
  );
  assert.equal(valid, true);
  assert.deepEqual([details?.earlyReadCount, details?.lateReadCount], [1, 1]);
  await wording.assert(t, `${notes}`);
});

Deno.test("long-fork: a history of another form has an unknown result", async (t) => {
  const malformed: Event[][] = [
    [],
    [...write("x"), ...write("x", 2), ...reads(0, { x: 1 })],
    [...reads(0, { x: 1, y: 1 }), ...reads(0, { x: 1 })],
    [...reads(0, { x: 1, y: 1 }), ...reads(0, { x: 2, y: 1 })],
  ];
  for (const events of malformed) {
    const { valid, explanation } = fork(...events);
    assert.equal(valid, "unknown");
    await wording.assert(t, `${explanation}`);
  }
  const size = checkLongFork(history(...reads(0, { x: 1 })), { groupSize: 2 });
  assert.equal(size.valid, "unknown");
});

Deno.test("long-fork: a fork is found exactly if two reads are incomparable", async () => {
  const keys = ["a", "b", "c", "d"];
  const seen = fc.array(fc.subarray(keys), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(seen, (seen) => {
      const isFork = seen.some((a) =>
        seen.some((b) =>
          a.some((key) => !b.includes(key)) && b.some((key) => !a.includes(key))
        )
      );
      const { valid } = fork(...seen.flatMap((subset) =>
        reads(
          0,
          Object.fromEntries(
            keys.map((key) => [key, subset.includes(key) ? 1 : null]),
          ),
        )
      ));
      assert.equal(valid, !isFork);
    }),
    { numRuns: tries(1000) },
  );
});

// ------------------------------------------------------------- causal register

const causal = (...events: readonly Event[]) =>
  checkCausalRegister(history(...events));
const correct = [
  ...op(0, "read-init", null, 0),
  ...op(0, "write", 1),
  ...op(0, "read", null, 1),
  ...op(0, "write", 2),
  ...op(0, "read", null, 2),
];

Deno.test("causal: each client's operations happen in its order", async (t) => {
  assert.equal(causal(...correct).valid, true);
  const wrong: [Event[], string][] = [
    [
      [...op(0, "read-init", null, 7)],
      "wrong-read",
    ],
    [
      [...correct, ...op(0, "read", null, 1)],
      "wrong-read",
    ],
    [
      [...op(0, "read", null, 0), ...op(0, "write", 2)],
      "wrong-write",
    ],
  ];
  for (const [events, type] of wrong) {
    const result = causal(...events);
    assert.deepEqual([result.valid, anomalyTypes(result)], [false, [type]]);
    await wording.assert(t, `${result.explanation}`);
  }
});

Deno.test("causal: an operation must link to the position of the previous one", async (t) => {
  const linked = (...links: [position: unknown, link: unknown][]) =>
    causal(
      ...links.flatMap(([position, link]) =>
        op(0, "read", null, 0, "ok", { position, link })
      ),
    );
  assert.equal(linked([10, "init"], [11, 10], [12, 11]).valid, true);
  const { valid, explanation } = linked([10, "init"], [12, 11]);
  assert.equal(valid, false);
  await wording.assert(t, `${explanation}`);
});

Deno.test("causal: each register is checked until its session ends", async (t) => {
  const keyed = correct.map((op, i) => ({
    ...op,
    process: i % 2 && op.process,
    value: ["a", op.value],
  }));
  const other = correct.map((op) => ({ ...op, value: ["b", op.value] }));
  assert.equal(
    causal(...keyed.slice(0, 4), ...other, ...keyed.slice(4)).valid,
    true,
  );
  const bad = op(0, "read", ["b", null], ["b", 1]);
  const found = causal(...keyed, ...other, ...bad);
  assert.equal(found.valid, false);
  await wording.assert(t, `${found.explanation}`);
  // After an indeterminate write, the expected value is unknown.
  const crashed = causal(
    ...correct,
    ...op(0, "write", 3, 3, "info"),
    ...op(4, "read", null, 3),
  );
  assert.equal(crashed.valid, true);
  await wording.assert(t, `${crashed.notes}`);
  const failed = causal(
    ...op(0, "read", null, 0),
    ...op(0, "write", 1, 1, "fail"),
    ...op(0, "write", 2),
    ...op(0, "read", null, 2),
  );
  assert.equal(failed.valid, true);
  assert.equal(causal(...op(0, "write", 1)).valid, "unknown");
});

// ----------------------------------------------------------- G2 and sequential

Deno.test("G2: at most one of two inserts under a key may succeed", async (t) => {
  const insert = (process: number, key: number, type: Event["type"]) => {
    const value = [key, process === 0 ? [1, null] : [null, 2]];
    return op(process, "insert", value, value, type);
  };
  const good = checkG2(history(
    ...insert(0, 1, "ok"),
    ...insert(1, 1, "fail"),
    ...insert(0, 2, "info"),
  ));
  assert.deepEqual([good.valid, good.details], [true, {
    keyCount: 2,
    legalCount: 1,
    illegalCount: 0,
    illegal: {},
  }]);
  const bad = checkG2(history(...insert(0, 1, "ok"), ...insert(1, 1, "ok")));
  assert.deepEqual([bad.valid, anomalyTypes(bad)], [false, ["G2"]]);
  await wording.assert(t, `${bad.explanation}`);
  assert.equal(checkG2(history(...insert(0, 1, "fail"))).valid, "unknown");
});

Deno.test("sequential: a read that finds a part must find all earlier parts", async (t) => {
  const read = (...parts: unknown[]) =>
    checkSequential(history(...op(0, "read", 7, [7, parts])));
  for (const parts of [["c", "b", "a"], [null, "b", "a"], [null, null, null]]) {
    assert.equal(read(...parts).valid, true);
  }
  const { valid, explanation } = read("c", null, "a");
  assert.equal(valid, false);
  await wording.assert(t, `${explanation}`);
  assert.equal(checkSequential(history()).valid, "unknown");
});
