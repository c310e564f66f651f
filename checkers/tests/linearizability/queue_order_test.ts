import assert from "node:assert/strict";
import { checkLinearizability } from "../../checks/linearizability/check.ts";
import {
  type ElementOperation,
  fifoQueue,
} from "../../checks/linearizability/models/mod.ts";
import { queueOrder } from "../../checks/linearizability/models/queue_order.ts";
import { Random } from "@glomers/common/random";
import { history, op } from "@glomers/test-support/histories";
import { hasOrder, randomIntervals } from "../oracles/intervals.ts";
import { needs } from "@glomers/test-support";

Deno.test(
  "linearizability: the FIFO queue shortcut agrees with brute force",
  needs("slow"),
  () => {
    const random = new Random("queue order");
    const counts = { yes: 0, no: 0, undecided: 0 };
    for (let i = 0; i < 4000; i++) {
      let next = 0;
      const intervals = randomIntervals(
        fifoQueue,
        (random): ElementOperation =>
          random.chance(0.5)
            ? { f: "put", element: `${next++}` }
            : { f: "take", element: `${random.integer(next + 1)}` },
        random,
        7,
        0.15,
      );
      const found = queueOrder(intervals);
      if (found === undefined) {
        counts.undecided++;
        continue;
      }
      counts[found.linearizable ? "yes" : "no"]++;
      const expected = hasOrder(fifoQueue, intervals);
      assert.equal(found.linearizable, expected, JSON.stringify(intervals));
    }
    const { yes, no, undecided } = counts;
    assert.ok(
      yes > 400 && no > 400 && undecided < 2000,
      JSON.stringify(counts),
    );
  },
);

Deno.test(
  "linearizability: a queue with many clients is decided, and the overtaken element is named",
  needs("slow"),
  () => {
    const clients = Array.from({ length: 30 }, (_, i) => i);
    const puts = clients.map((i) => op(i, "enqueue", i));
    const takes = clients.map((i) => op(i, "dequeue", null, i));
    const concurrently = (ops: typeof puts) => [
      ...ops.map(([begin]) => begin),
      ...ops.map(([, end]) => end),
    ];
    const events = [...concurrently(puts), ...concurrently(takes)];
    const check = (...more: typeof events) =>
      checkLinearizability(history(...more, ...events), fifoQueue);
    assert.equal(check().valid, true);
    const { valid, findings = [] } = check(...op(99, "enqueue", "first"));
    assert.equal(valid, false);
    const [overtaken, ...others] = findings[0].operations;
    assert.equal(overtaken, 0);
    assert.equal(others.length, 2, "the later enqueue and its dequeue");
  },
);
