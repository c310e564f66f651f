/**
 * Tests that the verdict is unknown if a completed operation cannot be checked.
 */
import assert from "node:assert/strict";
import { check, type Validity } from "../../mod.ts";
import { type Event, history, op } from "@glomers/test-support/histories";

function acquireAndRelease(process: number, fence: unknown): Event[] {
  return [
    ...op(process, "acquire", null, { fence }),
    ...op(process, "release", null),
  ];
}

const BIG = 2n ** 60n;
const final = (key: string, value: unknown): Event[] =>
  op(0, "read", [key, null], [key, value], "ok", { final: true });
const readsOf = (x: unknown, y: unknown): Event[] =>
  op(0, "txn", [["r", "x", null], ["r", "y", null]], [["r", "x", x], [
    "r",
    "y",
    y,
  ]]);
const addsToTwoKeys = [op(0, "add", ["a", 1]), op(0, "add", ["b", 1])];

const cases: readonly (readonly [
  model: string,
  situation: string,
  events: readonly Event[][],
  valid: Validity,
])[] = [
  ["fenced-mutex", "a first fence of 0", [
    acquireAndRelease(0, 0),
    acquireAndRelease(1, 1),
  ], true],
  ["fenced-mutex", "a repeated fence of 0", [
    acquireAndRelease(0, 0),
    acquireAndRelease(1, 0),
  ], false],
  ["fenced-mutex", "a large fence that goes back", [
    acquireAndRelease(0, BIG),
    acquireAndRelease(1, BIG - 1n),
  ], false],
  ["fenced-mutex", "a missing fence", [
    acquireAndRelease(0, 5),
    acquireAndRelease(1, null),
  ], "unknown"],
  [
    "set",
    "a key that is never read",
    [...addsToTwoKeys, final("a", [1])],
    "unknown",
  ],
  [
    "set-full",
    "a key that is never read",
    [...addsToTwoKeys, final("a", [1])],
    "unknown",
  ],
  [
    "pn-counter",
    "a key that is never read",
    [...addsToTwoKeys, final("a", 1)],
    "unknown",
  ],
  [
    "counter",
    "a key that is never read",
    [...addsToTwoKeys, final("a", 1)],
    true,
  ],
  ["pn-counter", "an add after a wrong final read", [
    op(0, "add", ["a", 1]),
    final("a", 0),
    op(0, "add", ["a", -1]),
  ], false],
  ["causal-register", "a read of null after a write", [
    op(0, "write", 1),
    op(0, "read", null, null),
  ], false],
  ["causal-register", "a read by a second process", [
    op(0, "read", null, 0),
    op(1, "read", null, 9),
  ], "unknown"],
  ["causal-reverse", "an unwritten element", [
    op(0, "write", 1),
    op(0, "read", null, [1, 9]),
  ], "unknown"],
  ["long-fork", "a written value", [
    op(0, "txn", [["w", "x", 1]]),
    readsOf(1, null),
  ], true],
  ["long-fork", "an unwritten value", [
    op(0, "txn", [["w", "x", 1]]),
    readsOf(9, null),
  ], "unknown"],
  ["long-fork", "a read beside a write", [
    readsOf(null, null),
    op(0, "txn", [["w", "x", 1], ["r", "x", null]]),
  ], "unknown"],
  ["sequential", "a read without parts", [
    op(0, "read", [1, null], [1, ["1_1", "1_0"]]),
    op(0, "read", [2, null], [2, "x"]),
  ], "unknown"],
  ["bank", "a read without balances", [
    op(0, "read", null, { a: 5 }),
    op(0, "read", null, ["x"]),
  ], "unknown"],
  ["bank", "an account that only a later transfer names", [
    op(0, "read", null, { a: 5 }),
    op(0, "read", null, { b: 5 }),
    op(0, "transfer", { from: "a", to: "b", amount: 1 }),
  ], false],
];

for (const [model, situation, events, valid] of cases) {
  Deno.test(`every operation: ${model} with ${situation} gives ${valid}`, () => {
    assert.equal(check(history(...events.flat()), model).valid, valid);
  });
}
