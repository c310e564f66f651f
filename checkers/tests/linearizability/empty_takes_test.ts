/** Tests dequeues and pops that return no element. */
import assert from "node:assert/strict";
import { checkLinearizability } from "../../checks/linearizability/check.ts";
import { linearize } from "../../checks/linearizability/search/linearize.ts";
import { type Interval } from "../../checks/linearizability/model.ts";
import {
  fifoQueue,
  wholeUnorderedQueue,
} from "../../checks/linearizability/models/collections.ts";
import { type ElementOperation } from "../../checks/linearizability/models/mod.ts";
import { check } from "../../mod.ts";
import { Random } from "@glomers/common/random";
import { type Event, history, op } from "@glomers/test-support/histories";
import { randomIntervals } from "../oracles/intervals.ts";
import { needs } from "@glomers/test-support";

for (
  const [model, put, take] of [
    ["fifo-queue", "enqueue", "dequeue"],
    ["unordered-queue", "enqueue", "dequeue"],
    ["stack", "push", "pop"],
  ]
) {
  const valid = (...events: readonly Event[][]) =>
    check(history(...events.flat()), model).valid;
  const empty = op(1, take, null, null);
  const putOne = op(0, put, 1);
  const takeOne = op(2, take, null, 1);

  Deno.test(`empty takes: ${model} must be empty at some point of the take`, () => {
    assert.equal(valid(putOne, empty, takeOne), false);
    assert.equal(valid(empty, putOne, takeOne, empty), true);
    assert.equal(valid([empty[0]], putOne, [empty[1]]), true);
    assert.equal(valid(putOne, putOne, takeOne, empty), false);
    assert.equal(valid(putOne, putOne, takeOne, takeOne, empty), true);
  });

  Deno.test(`empty takes: overlapping elements keep ${model} occupied`, () => {
    const takeTwo = op(2, take, null, 2);
    const takes = model === "stack" ? [takeTwo, takeOne] : [takeOne, takeTwo];
    assert.equal(
      valid(putOne, [empty[0]], op(0, put, 2), takes[0], [empty[1]], takes[1]),
      false,
    );
  });

  Deno.test(`empty takes: an indeterminate take removes one element of ${model}`, () => {
    const lost = op(3, take, null, null, "info");
    assert.equal(valid(putOne, lost, empty), true);
    assert.equal(valid(putOne, empty, lost), false);
    assert.equal(valid(putOne, op(0, put, 2), lost, empty), false);
    assert.equal(valid(putOne, putOne, lost, empty), false);
    assert.equal(valid(putOne, putOne, takeOne, lost, empty), true);
  });
}

function randomQueue(random: Random): Interval<ElementOperation>[] {
  let next = 0;
  const draw = (): ElementOperation => {
    if (random.chance(0.4)) return { f: "put", element: `${next++}` };
    if (random.chance(0.4)) return { f: "empty", element: null };
    return { f: "take", element: `${random.integer(next + 1)}` };
  };
  const intervals = randomIntervals(fifoQueue, draw, random, 10, 0.15);
  return intervals.map((interval) => {
    const { operation: { f }, end } = interval;
    const isAnonymous = end === undefined &&
      (f === "empty" || f === "take" && random.chance(0.7));
    if (isAnonymous) {
      return { ...interval, operation: { f: "take", element: null } };
    }
    const isLie = f === "take" && end !== undefined && random.chance(0.2);
    if (!isLie) return interval;
    return { ...interval, operation: { f: "empty", element: null } };
  });
}

Deno.test(
  "empty takes: the shortcuts agree with the search",
  needs("slow"),
  () => {
    const random = new Random("empty takes");
    const counts = { valid: 0, invalidByEmpty: 0 };
    for (let i = 0; i < 4000; i++) {
      const intervals = randomQueue(random);
      for (
        const [shortcut, search] of [
          [fifoQueue.shortcut, linearize(fifoQueue, intervals)],
          [
            wholeUnorderedQueue.shortcut,
            linearize(wholeUnorderedQueue, intervals),
          ],
        ] as const
      ) {
        const found = shortcut?.(intervals);
        if (found === undefined) continue;
        const input = JSON.stringify(intervals);
        assert.equal(found.linearizable, search.linearizable, input);
        if (found.linearizable) counts.valid++;
        const isEmptyTake = (id: number) =>
          intervals[id].operation.f === "empty";
        if (found.stuck.some(isEmptyTake)) counts.invalidByEmpty++;
      }
    }
    assert.ok(counts.valid > 1000, JSON.stringify(counts));
    assert.ok(counts.invalidByEmpty > 200, JSON.stringify(counts));
  },
);

Deno.test("empty takes: large concurrent queues need no search", () => {
  const clients = Array.from({ length: 40 }, (_, i) => i);
  const together = (operations: readonly Event[][]): Event[] => [
    ...operations.map(([invoke]) => invoke),
    ...operations.map(([, complete]) => complete),
  ];
  const empty = op(0, "dequeue", null, null);
  const rounds = Array.from({ length: 20 }, (_, round) => [
    ...together(clients.map((i) => op(i, "enqueue", `${round}/${i}`))),
    ...together(clients.map((i) => op(i, "dequeue", null, `${round}/${i}`))),
    ...empty,
  ]).flat();
  const valid = history(...rounds);
  const invalid = history(...rounds, ...op(0, "enqueue", "last"), ...empty);
  const options = { limits: { configurations: 10, bytes: 1e6 } };
  assert.deepEqual(
    [valid, invalid].flatMap((events) => [
      checkLinearizability(events, fifoQueue, options).valid,
      checkLinearizability(events, wholeUnorderedQueue, options).valid,
    ]),
    [true, true, false, false],
  );
});
