/**
 * Tests the first finding that each kind of model reports for a small history.
 */
import assert from "node:assert/strict";
import { type Finding } from "../../findings/finding.ts";
import { type History } from "../../history/history.ts";
import { checkLinearizableRegisters } from "../../checks/linearizability/registers.ts";
import { check, type CheckOptions } from "../../mod.ts";
import { anomalyTypes, explainedTypes } from "../../findings/result.ts";
import { firstVerified, formatCases } from "@glomers/test-support/evidence";
import {
  type Event,
  history,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

interface Case {
  readonly title: string;
  readonly model: string;
  readonly history: History;
  readonly options?: CheckOptions;
  /** The finding's `called` field, or else its type. */
  readonly type: string;
  readonly cause?: string;
  /** The maximum number of steps. */
  readonly maxSteps?: number;
}

const TIMEOUT = "timeout-recorded-as-failure";

const historyOf = (
  ...operations: readonly (Event | readonly Event[])[]
): History => history(...operations.flat());

const begin = (process: number, f: string, value: unknown): Event => ({
  process,
  type: "invoke",
  f,
  value,
});
const end = (process: number, f: string, value: unknown): Event => ({
  process,
  type: "ok",
  f,
  value,
});
const write = (process: number, value: unknown): Event[] =>
  op(process, "write", value);
const read = (process: number, value: unknown): Event[] =>
  op(process, "read", null, value);
const lock = (process: number): Event[] => op(process, "acquire", null);

function findingOf({ history, model, options }: Case): Finding {
  const result = check(history, model, options);
  assert.equal(result.valid, false);
  return firstVerified(result, history);
}

function testCases(group: string, cases: readonly Case[]): void {
  for (const testCase of cases) {
    const { title, type, cause, maxSteps = Infinity } = testCase;
    Deno.test(`findings: ${group}: ${title}`, () => {
      const finding = findingOf(testCase);
      assert.equal(finding.called ?? finding.type, type);
      assert.equal(finding.cause?.type, cause);
      assert.ok(finding.steps.length > 0 && finding.steps.length <= maxSteps);
      assert.ok(finding.meaning !== undefined);
    });
  }
  Deno.test(`findings: ${group}: wording`, async (t) => {
    const findings = cases.map((testCase) =>
      [testCase.title, findingOf(testCase)] as const
    );
    await wording.assert(t, formatCases(findings));
  });
}

const readOfFailedWrite = (error: unknown): History =>
  historyOf(write(0, 1), op(1, "write", 2, 2, "fail", { error }), read(2, 2));

const manyReads = Array.from(
  { length: 300 },
  (_, i) => [...write(i % 3, i % 5), ...read(3, i % 5)],
);
const manyTurns = Array.from(
  { length: 40 },
  (_, i) => [...lock(i % 5), ...op(i % 5, "release", null)],
);

testCases("linearizable", [
  {
    title: "a read of a write that timed out",
    model: "register",
    history: readOfFailedWrite("timeout"),
    type: "nonlinearizable",
    cause: TIMEOUT,
  },
  {
    title: "a timeout by its error code",
    model: "register",
    history: readOfFailedWrite([0, "no reply"]),
    type: "nonlinearizable",
    cause: TIMEOUT,
  },
  {
    title: "a read of a rejected write",
    model: "register",
    history: readOfFailedWrite("disk full"),
    type: "nonlinearizable",
    cause: "failed-operation-took-effect",
  },
  {
    title: "overlapping operations",
    model: "cas-register",
    history: historyOf(
      write(1, 4),
      begin(3, "cas", [4, 2]),
      write(1, 0),
      end(3, "cas", [4, 2]),
      read(3, 2),
    ),
    type: "nonlinearizable",
  },
  {
    title: "a value that was never written",
    model: "register",
    history: historyOf(write(0, 1), read(1, 0)),
    type: "nonlinearizable",
  },
  {
    title: "a replaced initial value",
    model: "register",
    history: historyOf(write(0, 1), read(1, 0)),
    options: { initial: 0 },
    type: "stale",
  },
  {
    title: "a stale read next to a correct one",
    model: "register",
    history: historyOf(
      write(0, 1),
      write(0, 2),
      begin(1, "read", null),
      begin(2, "read", null),
      end(1, "read", 2),
      end(2, "read", 1),
    ),
    type: "stale",
  },
  {
    title: "an indeterminate write that was read",
    model: "register",
    history: historyOf(
      write(0, 1),
      op(0, "write", 2, 2, "info"),
      read(1, 2),
      read(2, 1),
    ),
    type: "nonlinearizable",
  },
  {
    title: "a stale read in a long history",
    model: "register",
    history: historyOf(...manyReads, write(1, 3), read(2, 4)),
    type: "stale",
    maxSteps: 3,
  },
  {
    title: "a rejected compare-and-set is not blamed",
    model: "cas-register",
    history: historyOf(
      write(0, 1),
      op(1, "cas", [5, 1], [5, 1], "fail", { error: [22, "another value"] }),
      write(0, 2),
      read(2, 1),
    ),
    type: "stale",
  },
  {
    title: "a write that was read before it completed",
    model: "register",
    history: historyOf(
      read(2, null),
      begin(0, "write", 1),
      read(2, 1),
      write(4, 4),
      end(0, "write", 1),
      read(3, 1),
    ),
    type: "nonlinearizable",
  },
  {
    title: "two holders after many turns",
    model: "mutex",
    history: historyOf(...manyTurns, lock(1), lock(2)),
    type: "nonlinearizable",
    maxSteps: 2,
  },
  {
    title: "a queue out of order",
    model: "fifo-queue",
    history: historyOf(
      op(0, "enqueue", 1),
      op(0, "enqueue", 2),
      op(2, "dequeue", null, 2),
      op(2, "dequeue", null, 1),
    ),
    type: "nonlinearizable",
  },
  {
    title: "two increments that return the same sum",
    model: "counter",
    history: historyOf(
      op(0, "add", 1, 1, "ok", { sumAfter: 1 }),
      op(1, "add", 1, 1, "ok", { sumAfter: 1 }),
    ),
    options: { initial: 0 },
    type: "nonlinearizable",
  },
]);

const readBoth = (process: number, x: unknown, y: unknown): Event[] =>
  op(process, "txn", [["r", 0, null], ["r", 1, null]], [["r", 0, x], [
    "r",
    1,
    y,
  ]]);

testCases("simple", [
  {
    title: "a long fork",
    model: "long-fork",
    history: historyOf(readBoth(2, 1, null), readBoth(3, null, 1)),
    type: "long-fork",
  },
  {
    title: "a missing earlier part",
    model: "sequential",
    history: historyOf(op(1, "read", [1, null], [1, ["1_1", null]])),
    type: "trailing-nil",
  },
  {
    title: "a counter that decreases",
    model: "monotonic",
    history: historyOf(read(0, { x: 3 }), read(1, { x: 2 })),
    type: "non-monotonic",
  },
  {
    title: "a missed own write",
    model: "causal",
    history: historyOf(
      write(0, ["k", 1]),
      op(0, "read", ["k", null], ["k", 0]),
    ),
    type: "wrong-read",
  },
  {
    title: "a causal reverse",
    model: "causal-reverse",
    history: historyOf(write(0, 1), write(0, 2), read(1, [2])),
    type: "causal-reverse",
  },
]);

const transactions = (
  title: string,
  consistencyModel: string,
  text: string,
  type: string,
  model = "rw-register",
): Case => ({
  title,
  model,
  history: transactionHistory(text),
  options: { consistencyModels: [consistencyModel] },
  type,
});

const poll = (process: number, records: unknown): Event[] =>
  op(process, "poll", [["poll"]], [["poll", { k: records }]]);

testCases("transactions", [
  transactions(
    "write skew",
    "serializable",
    "r x _, w y 1\nr y _, w x 1",
    "G2-item",
  ),
  transactions(
    "a lost update",
    "serializable",
    "w x 0\n\nr x 0, w x 1\nr x 0, w x 2",
    "lost-update",
  ),
  transactions(
    "a stale read",
    "strict-serializable",
    "w x 1\n\nr x _",
    "stale",
  ),
  transactions(
    "a long fork",
    "snapshot-isolation",
    "w x 1\nw y 1\nr x 1, r y _\nr x _, r y 1",
    "G-nonadjacent-item",
  ),
  transactions(
    "a fractured read",
    "read-atomic",
    "w x 1, w y 1\nr x 1, r y _",
    "fractured-read",
  ),
  transactions(
    "a non-repeatable read",
    "read-atomic",
    "w x 1\nr x _, r x 1",
    "non-repeatable-read",
  ),
  transactions(
    "read skew",
    "snapshot-isolation",
    "append x 1, append y 1\nr y [], r x [1]\n\nr x [1], r y [1]",
    "G-single-item",
    "list-append",
  ),
  transactions(
    "a cycle on one key",
    "consistent-view",
    "append x 1\nr x [], r x [1]",
    "non-repeatable-read",
    "list-append",
  ),
  transactions(
    "a read of its own later write",
    "strict-serializable",
    "r x 2, w x 2",
    "future-read",
  ),
  transactions(
    "a value that was never written",
    "strict-serializable",
    "r x 2, w x 3",
    "garbage-read",
  ),
  {
    ...transactions(
      "a stale read after many transactions",
      "strict-serializable",
      ["0: w x 1", "1: r x 1", "1: w y 2", "1: w x 3", "2: r x 3", "2: r x 1"]
        .join("\n\n"),
      "stale",
    ),
    // Three transactions, two of which also have a step for their invocation.
    maxSteps: 5,
  },
  {
    title: "a read of a transaction that timed out",
    model: "rw-register",
    history: transactionHistory("fail: w x 1\n\nr x 1").map((event) =>
      event.type === "fail" ? { ...event, error: "Timed out" } : event
    ),
    options: { consistencyModels: ["read-committed"] },
    type: "G1a",
    cause: TIMEOUT,
  },
  {
    title: "a skipped message",
    model: "kafka",
    history: historyOf(
      ...[7, 8, 9].map((value, offset) =>
        op(0, "send", [["send", "k", value]], [["send", "k", [offset, value]]])
      ),
      op(2, "assign", ["k"]),
      poll(2, [[0, 7], [1, 8]]),
      op(1, "assign", ["k"]),
      poll(1, [[0, 7]]),
      poll(1, [[2, 9]]),
    ),
    type: "poll-skip",
  },
]);

Deno.test("findings: a search that gives up is undecided", async (t) => {
  const values = Array.from({ length: 12 }, (_, i) => i);
  const events = historyOf(
    // The repeated values make a search necessary.
    ...values.map((value) => begin(10 + value, "write", value % 6)),
    ...values.toReversed().map((value) => read(1, value % 6)),
  );
  const result = checkLinearizableRegisters(events, {
    isKeyed: false,
    limits: { configurations: 5, bytes: 1e6 },
  });
  const finding = firstVerified(result, events);
  assert.deepEqual([result.valid, finding.type], ["unknown", "undecided"]);
  await wording.assert(t, formatCases([["undecided", finding]]));
});

Deno.test("findings: the summary also lists the anomalies that have no finding", () => {
  const result = check(
    transactionHistory(`
      w x 1, w y 1, w z 1
      fail: w v 5

      r x 1, r x _
      r x 1, r y _, w y 2
      r z 1, r v 5, w x 4
      r v 5, r u 9`),
    "rw-register",
  );
  const types = new Set(result.findings?.map(({ type }) => type));
  assert.ok(types.has("G1a"));
  assert.equal(explainedTypes(result).length, anomalyTypes(result).length);
  assert.ok(anomalyTypes(result).length > types.size);
});
