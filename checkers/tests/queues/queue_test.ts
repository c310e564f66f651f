import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { anomalyTypes } from "../../findings/result.ts";
import { checkQueue, checkTotalQueue } from "../../checks/queues/queue.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { concurrent, isLinearizable } from "../oracles/linear_orders.ts";
import { loadWording, trials, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const total = (...events: readonly Event[]) =>
  checkTotalQueue(history(...events));
const bag = (...events: readonly Event[]) => checkQueue(history(...events));

const begin = (process: number, f: string, value?: unknown): Event => ({
  process,
  type: "invoke",
  f,
  value,
});

Deno.test("total-queue: verdicts match those in Jepsen's tests", async (t) => {
  const sane = total(
    begin(1, "enqueue", 1),
    ...op(2, "enqueue", 2),
    ...op(3, "dequeue", null, 1),
    ...op(3, "dequeue", null, 2),
  );
  assert.equal(sane.valid, true);
  assert.deepEqual(sane.details, {
    attemptCount: 2,
    acknowledgedCount: 1,
    okCount: 2,
    lostCount: 0,
    recoveredCount: 1,
    duplicatedCount: 0,
    lost: [],
    unexpected: [],
    aborted: [],
    duplicated: [],
    recovered: [1],
  });
  const pathological = total(
    begin(1, "enqueue", "hung"),
    ...op(2, "enqueue", "enqueued"),
    ...op(3, "enqueue", "dup"),
    ...op(4, "dequeue", null, null, "fail"),
    ...op(5, "dequeue", null, "wtf"),
    ...op(6, "dequeue", null, "dup"),
    ...op(7, "dequeue", null, "dup"),
  );
  assert.equal(pathological.valid, false);
  assert.deepEqual(anomalyTypes(pathological).sort(), ["lost", "unexpected"]);
  assert.deepEqual(pathological.details, {
    attemptCount: 3,
    acknowledgedCount: 2,
    okCount: 1,
    lostCount: 1,
    recoveredCount: 0,
    duplicatedCount: 1,
    lost: ["enqueued"],
    unexpected: ["wtf"],
    aborted: [],
    duplicated: ["dup"],
    recovered: [],
  });
  await wording.assert(t, `${pathological.explanation}`);
  await wording.assert(t, `${pathological.notes}`);
});

Deno.test("total-queue: a drain removes every message that it returns", async (t) => {
  const sent = [...op(0, "enqueue", 1), ...op(0, "enqueue", 2)];
  assert.equal(total(...sent, ...op(1, "drain", null, [2, 1])).valid, true);
  const short = total(...sent, ...op(1, "drain", null, [2]));
  assert.deepEqual([short.valid, short.details?.lost], [false, [1]]);
  // An indeterminate drain may have removed any number of messages.
  const crashed = total(...sent, ...op(1, "drain", null, null, "info"));
  assert.equal(crashed.valid, "unknown");
  await wording.assert(t, `${crashed.explanation}`);
});

Deno.test("total-queue: an indeterminate dequeue may remove only one message", async (t) => {
  const one = op(0, "enqueue", 1);
  const crashed = op(1, "dequeue", null, null, "info");
  const last = op(2, "dequeue", null, null, "fail");
  const open = total(...one, ...crashed, ...last);
  assert.deepEqual([open.valid, open.asMaelstrom?.valid], ["unknown", false]);
  await wording.assert(t, `${open.explanation}`);
  const two = op(0, "enqueue", 2);
  assert.equal(total(...one, ...two, ...crashed, ...last).valid, false);
});

Deno.test("total-queue: a message acknowledged after the last dequeue is not lost", async (t) => {
  const late = total(...op(1, "dequeue", null, null), ...op(0, "enqueue", 1));
  assert.deepEqual([late.valid, late.asMaelstrom?.valid], [true, false]);
  await wording.assert(t, `${late.notes}`);
});

Deno.test("total-queue: the result is unknown without a dequeue", () => {
  assert.equal(total(...op(0, "enqueue", 1)).valid, "unknown");
});

Deno.test("queue: a message whose enqueue failed must not be dequeued", async (t) => {
  const failed = op(0, "enqueue", 1, 1, "fail");
  const taken = op(1, "dequeue", null, 1);
  for (const check of [total, bag]) {
    const { valid, asMaelstrom, explanation } = check(...failed, ...taken);
    assert.deepEqual([valid, asMaelstrom?.valid], [false, true]);
    await wording.assert(t, `${explanation}`);
  }
});

Deno.test("queue: a message may be dequeued at most once, and only after its enqueue began", () => {
  const put = op(0, "enqueue", 1);
  const take = op(1, "dequeue", null, 1);
  assert.equal(bag(...put, ...put, ...take).valid, true);
  assert.deepEqual(anomalyTypes(bag(...put, ...take, ...take)), ["duplicated"]);
  assert.deepEqual(anomalyTypes(bag(...take, ...put)), ["unexpected"]);
  const [ask, answer] = take;
  assert.equal(bag(ask, begin(0, "enqueue", 1), answer).valid, true);
  assert.equal(bag(...put).valid, "unknown");
});

Deno.test("queue: a history is invalid exactly if no order explains it", async () => {
  const histories = concurrent(
    fc.oneof(
      fc.nat(1).map((value) => ({ f: "enqueue", value })),
      fc.nat(2).map((result) => ({ f: "dequeue", value: null, result })),
    ),
    { maxLength: 7 },
  );
  const verdicts = new Map<unknown, number>();
  await fc.assert(
    fc.property(histories, (history) => {
      const { valid } = checkQueue(history);
      fc.pre(valid !== "unknown");
      const isBag = isLinearizable(
        history,
        [] as readonly unknown[],
        (state, { f, value, result }) => {
          if (f === "enqueue") return [...state, value];
          if (result === undefined) return state; // No message was returned.
          const at = state.indexOf(result);
          return at < 0 ? undefined : state.toSpliced(at, 1);
        },
      );
      assert.equal(valid, isBag);
      verdicts.set(valid, (verdicts.get(valid) ?? 0) + 1);
    }),
    trials(3000),
  );
  for (const valid of [true, false]) {
    assert((verdicts.get(valid) ?? 0) > tries(100));
  }
});
