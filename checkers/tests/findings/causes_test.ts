/**
 * Tests the causes that the simple checkers report, and that similar histories
 * get no cause.
 */
import assert from "node:assert/strict";
import { checkCounter } from "../../checks/counters/counter.ts";
import { checkLinearizableCounter } from "../../checks/counters/linearizable_counter.ts";
import { type History, type Op } from "../../history/history.ts";
import { checkQueue, checkTotalQueue } from "../../checks/queues/queue.ts";
import { type CheckResult } from "../../findings/result.ts";
import { checkSet } from "../../checks/sets/set.ts";
import { checkSetFull } from "../../checks/sets/set_full.ts";
import { checkBank } from "../../checks/workloads/bank.ts";
import { checkCausalRegister } from "../../checks/workloads/causal_register.ts";
import { checkEcho } from "../../checks/workloads/echo.ts";
import { checkUniqueIds } from "../../checks/workloads/unique_ids.ts";
import { firstVerified, formatCases } from "@glomers/test-support/evidence";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/**
 * A history, with the type of its first finding and of that finding's cause.
 */
type Case = readonly [
  title: string,
  operations: readonly (readonly Event[])[],
  type: string,
  cause?: string,
];

/** Builds a successful operation by the client of the given node. */
const on = (
  node: number,
  f: string,
  value: unknown,
  result: unknown = value,
  extra: Partial<Op> = {},
): Event[] => op(node, f, value, result, "ok", { node: `n${node}`, ...extra });

const failing = (f: string, value: unknown, error: unknown): Event[] =>
  op(9, f, value, value, "fail", { error });

const add = (value: unknown, node = 0): Event[] => on(node, "add", value);
const read = (value: unknown, node = 0): Event[] =>
  on(node, "read", null, value);
const final = (value: unknown, node = 0): Event[] =>
  on(node, "read", null, value, { final: true });
const timedOut = (value: unknown): Event[] => failing("add", value, "timeout");
const rejected = (value: unknown): Event[] =>
  failing("add", value, "disk full");
const id = (value: unknown, node: number): Event[] =>
  on(node, "generate", null, value);
const echo = (value: unknown, reply: unknown): Event[] =>
  on(0, "echo", value, reply);
const transfer = (amount: number): Event[] =>
  on(1, "transfer", { from: "a", to: "b", amount });
const enqueue = (value: unknown): Event[] => on(0, "enqueue", value);
const dequeue = (value: unknown): Event[] => on(1, "dequeue", null, value);

const TIMEOUT = "timeout-recorded-as-failure";

function testCases(
  name: string,
  check: (history: History) => CheckResult,
  cases: readonly Case[],
): void {
  const findingOf = ([, operations]: Case) => {
    const events = history(...operations.flat());
    return firstVerified(check(events), events);
  };
  for (const testCase of cases) {
    const [title, , type, cause] = testCase;
    Deno.test(`causes: ${name}: ${title}`, () => {
      const finding = findingOf(testCase);
      assert.deepEqual([finding.type, finding.cause?.type], [type, cause]);
    });
  }
  Deno.test(`causes: ${name}: wording`, async (t) => {
    const findings = cases.map((testCase) =>
      [testCase[0], findingOf(testCase)] as const
    );
    await wording.assert(t, formatCases(findings));
  });
}

const checkAllReads = (events: History): CheckResult =>
  checkSetFull(events, { add: "add" });

const setCases = (unexpected: string): Case[] => [
  [
    "a number that comes back as a string",
    [add(5), read(["5"])],
    "lost",
    "changed-types",
  ],
  [
    "array indices in place of values",
    [add(0), add(7), read(["0", "1"])],
    "lost",
  ],
  ["a string that was added too", [add(5), add("5"), read(["5"])], "lost"],
  [
    "a read of an add that timed out",
    [add(1), timedOut(2), read([1, 2])],
    "aborted",
    TIMEOUT,
  ],
  [
    "a read of a rejected add",
    [timedOut(1), add(3), rejected(2), read([2, 3])],
    "aborted",
  ],
  [
    "a loss next to an unrelated timeout",
    [add(1), timedOut(2), read([])],
    "lost",
  ],
  [
    "a timeout that began after the read",
    [add(1), read([1, 2]), timedOut(2)],
    unexpected,
  ],
  [
    "a batch stored as one element",
    [add(1), add(2), read([1, 2, [1, 2]])],
    unexpected,
    "nested-values",
  ],
  ["a list of unknown values", [add(1), read([1, [7]])], unexpected],
];

testCases("set", checkSet, setCases("unexpected"));

testCases("set-full", checkAllReads, [
  ...setCases("phantom"),
  [
    "one add that appears twice",
    [add("a"), read(["a", "a"])],
    "duplicated",
    "applied-twice",
  ],
  ["two adds that appear twice", [add(1), add(1), read([1, 1])], "duplicated"],
  ["a value that was read but never acknowledged", [
    op(2, "add", 1, 1, "info"),
    read([1]),
    read([]),
  ], "lost"],
  ["no read of any element", [add(1)], "nothing-read"],
]);

const replaced = [3, 1, 4, 2, 4].flatMap((delta) => [add(delta), read(delta)]);

const counterCases = (type: string): Case[] => [
  ["one add applied twice", [add(2), add(5), final(9)], type],
  [
    "every add applied three times",
    [add(2), add(5), final(21)],
    type,
  ],
  ["an excess that no adds produce", [add(4), add(6), final(11)], type],
  ["an arbitrary large value", [add(1), add(6), final(1000)], type],
  ["an excess that a lost decrement explains", [
    add(2),
    add(-2),
    add(3),
    final(5),
  ], type],
  [
    "a timeout that explains the excess",
    [add(2), timedOut(2), final(4)],
    type,
    TIMEOUT,
  ],
  ["a rejection that explains the excess", [
    add(2),
    timedOut(7),
    rejected(2),
    final(4),
  ], type],
  [
    "a timeout that does not explain a deficit",
    [add(5), timedOut(2), final(3)],
    type,
  ],
  [
    "nodes that count only their own adds",
    [add(2, 0), add(5, 1), final(2, 0), final(5, 1)],
    type,
  ],
  [
    "one node that lags",
    [add(2, 0), add(5, 1), final(2, 0), final(7, 1)],
    type,
  ],
  [
    "decrements that are ignored",
    [add(9), add(-2), add(-3), final(9)],
    type,
  ],
];

testCases("counter", checkCounter, [
  ...counterCases("wrong"),
  [
    "adds that replace the value",
    [...replaced, final(4)],
    "wrong",
  ],
  ["a count that is a string", [add(2), final("2")], "wrong", "changed-types"],
  ["a wrong count that is a string", [add(2), final("02x")], "wrong"],
  ["a counter that starts at 2", [read(2), add(2), final(4)], "wrong"],
  [
    "a count between the possible sums",
    [op(2, "add", 4, 4, "info"), final(2)],
    "wrong",
  ],
]);

testCases(
  "linearizable-counter",
  checkLinearizableCounter,
  counterCases("out-of-bounds"),
);

testCases("total-queue", checkTotalQueue, [
  ["a message that was never enqueued", [dequeue(2)], "unexpected"],
  ["a value enqueued twice and dequeued once", [
    enqueue(1),
    enqueue(1),
    dequeue(1),
  ], "lost"],
  ["an indeterminate enqueue", [
    enqueue(1),
    op(2, "enqueue", 2, 2, "info"),
    on(1, "drain", null, []),
  ], "lost"],
  ["an indeterminate dequeue", [
    enqueue(1),
    op(2, "dequeue", null, null, "info"),
  ], "undecided"],
]);

testCases("queue", checkQueue, [
  ["a message that is dequeued twice", [
    enqueue(1),
    dequeue(1),
    dequeue(1),
    enqueue(1),
  ], "duplicated"],
  [
    "an enqueue that timed out",
    [failing("enqueue", 1, [0, "no reply"]), dequeue(1)],
    "aborted",
    TIMEOUT,
  ],
]);

testCases("echo", checkEcho, [
  [
    "the payload in another field",
    [echo("a", { text: "a" })],
    "wrong",
    "wrong-field",
  ],
  ["no payload", [echo("a", {})], "wrong"],
  ["another type", [echo(5, { echo: "5" })], "wrong", "changed-types"],
  [
    "an earlier payload",
    [echo("a", { echo: "a" }), echo("b", { echo: "a" })],
    "wrong",
    "other-payload",
  ],
  ["a different payload", [echo("ab", { echo: "a" })], "wrong"],
  ["a malformed reply", [
    op(0, "echo", "a", "a", "info", { error: "MalformedReply: one\n  two" }),
  ], "wrong"],
]);

const ROUNDED = 7541000000000001000n;

testCases("unique-ids", checkUniqueIds, [
  [
    "a counter in each node",
    [id(1, 0), id(2, 0), id(1, 1)],
    "duplicated",
    "unique-per-node",
  ],
  [
    "a node that repeats itself",
    [id(1, 0), id(1, 1), id(2, 0), id(2, 0)],
    "duplicated",
  ],
  ["a rounded ID", [id(ROUNDED, 0), id(ROUNDED, 0)], "duplicated"],
  [
    "a large exact ID",
    [id(ROUNDED + 1n, 0), id(ROUNDED + 1n, 0)],
    "duplicated",
  ],
]);

const opening = read({ a: 50, b: 50 });

testCases("bank", checkBank, [
  [
    "half of one transfer",
    [opening, transfer(7), transfer(5), read({ a: 38, b: 57 })],
    "wrong-total",
  ],
  ["two transfers of that amount", [
    opening,
    transfer(5),
    transfer(5),
    read({ a: 40, b: 55 }),
  ], "wrong-total"],
]);

testCases("causal-register", checkCausalRegister, [
  [
    "a wrong write before any read",
    [on(0, "write", 2), read(2)],
    "wrong-write",
  ],
]);

Deno.test("causes: a changed type is not also reported as a phantom", () => {
  const { findings = [], anomalies = [] } = checkAllReads(
    history(...add(5), ...read(["5"])),
  );
  assert.deepEqual(findings.map(({ type }) => type), ["lost"]);
  assert.deepEqual(anomalies.map(({ type }) => type), ["lost", "phantom"]);
});

Deno.test("causes: a queue's loss is explained by a changed type", () => {
  const events = history(...enqueue(1), ...dequeue("1"));
  const loss = checkTotalQueue(events).findings?.find(({ type }) =>
    type === "lost"
  );
  assert.equal(loss?.cause?.type, "changed-types");
});

Deno.test("causes: a final read need not contain an add that overlaps it", () => {
  const [invoke, complete] = final([], 1);
  const events = history(invoke, ...add(1), complete, ...final([1]));
  assert.equal(checkAllReads(events).valid, true);
});
