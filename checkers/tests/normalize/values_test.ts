/**
 * Tests how normalization separates the arguments of operations from their
 * results.
 */
import assert from "node:assert/strict";
import { check, HistoryError } from "../../mod.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";
import { IS_WINDOWS } from "@glomers/common/platform";

const wording = loadWording(import.meta.url);

/**
 * Returns the verdict and notes for a small history, or the reason why it was
 * rejected.
 */
function outcomeOf(model: string, ...events: readonly Event[]) {
  try {
    const { valid, notes = [] } = check(history(...events), model);
    return { valid, text: notes.join("\n") };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return {
      valid: "refused",
      text: error.message,
    };
  }
}

const NOTED = "noted";

type Case = readonly [
  about: string,
  model: string,
  events: readonly Event[],
  valid: unknown,
  /** Whether a note is required, or the entry that a refusal must suggest. */
  expected?: typeof NOTED | { readonly suggestion: string },
];

/** Builds an operation whose value appears only in its completion. */
const late = (f: string, value: unknown, type: Event["type"] = "ok") => [
  { process: 0, type: "invoke", f } as const,
  { process: 0, type, f, value },
];

const cases: readonly Case[] = [
  [
    "adds that return a count",
    "set-full",
    [
      ...op(0, "add", 1, 1),
      ...op(0, "add", 7, 1),
      ...op(0, "add", 8, 1),
      ...op(1, "read", null, [1, 7]),
    ],
    false,
    NOTED,
  ],
  [
    "an add that returns OK",
    "set-full",
    [...op(0, "add", 7, "OK"), ...op(1, "read", null, [7])],
    true,
  ],
  [
    "adds that return the new sum",
    "counter",
    [...op(0, "add", 5, 5), ...op(0, "add", 3, 8), ...op(1, "read", null, 8)],
    true,
  ],
  [
    "writes that all echo their argument except one",
    "register",
    [
      ...op(0, "write", 10),
      ...op(0, "write", 20),
      ...op(0, "write", 5, 6),
      ...op(1, "read", null, 6),
    ],
    "refused",
    { suggestion: "result.*=ok" },
  ],
  [
    "enqueues that return the queue's length",
    "fifo-queue",
    [
      ...op(0, "enqueue", 10, 1),
      ...op(0, "enqueue", 11, 2),
      ...op(1, "dequeue", null, 11),
      ...op(1, "dequeue", null, 10),
    ],
    false,
  ],
  [
    "a write with an unrecognizable result",
    "register",
    [...op(0, "write", 5, 12), ...op(1, "read", null, 7)],
    "refused",
    NOTED,
  ],
  [
    "results that omit the key",
    "register",
    [
      ...op(0, "write", ["x", 1], "OK"),
      ...op(0, "write", ["y", 2], "OK"),
      ...op(1, "read", ["x", null], 1),
    ],
    true,
  ],
  ...[false, 0, ["k", false]].map((result): Case => [
    `a compare-and-set that returns ${JSON.stringify(result)}`,
    "cas-register",
    Array.isArray(result)
      ? [
        ...op(0, "write", ["k", 1]),
        ...op(0, "cas", ["k", [3, 2]], result),
        ...op(1, "read", ["k", null], ["k", 1]),
      ]
      : [
        ...op(0, "write", 1),
        ...op(0, "cas", [3, 2], result),
        ...op(1, "read", null, 1),
      ],
    true,
    NOTED,
  ]),
  [
    "a compare-and-set that returns null while others return true",
    "cas-register",
    [
      ...op(0, "write", 1),
      ...op(0, "cas", [1, 2], true),
      ...op(0, "cas", [1, 3], null),
      ...op(1, "read", null, 2),
    ],
    "refused",
    { suggestion: "cas.null=fail" },
  ],
  [
    "an acquire that returns false",
    "mutex",
    [...op(0, "acquire", null, true), ...op(1, "acquire", null, false)],
    true,
    NOTED,
  ],
  [
    "an insert that returns false",
    "adya-g2",
    [
      ...op(0, "insert", ["k", [1, null]], true),
      ...op(1, "insert", ["k", [null, 2]], false),
    ],
    true,
  ],
  [
    "fences as plain numbers",
    "fenced-mutex",
    [
      ...op(0, "acquire", null, 7),
      ...op(0, "release", null),
      ...op(1, "acquire", null, 3),
    ],
    false,
  ],
  [
    "locks without fences",
    "fenced-mutex",
    op(0, "acquire", null, { token: 7 }),
    "refused",
    { suggestion: "output=value.token" },
  ],
  [
    "an element that appears only in the completion",
    "total-queue",
    [...late("enqueue", 1), ...op(1, "drain", null, [])],
    false,
    NOTED,
  ],
  [
    "keys that appear only in completions",
    "register",
    [
      ...late("write", ["x", 1]),
      ...late("write", ["y", 2]),
      ...late("read", ["x", 1]),
    ],
    true,
  ],
  [
    "a failed add without an element",
    "set-full",
    [
      ...late("add", 1),
      ...late("add", undefined, "fail"),
      ...op(1, "read", null, [1]),
    ],
    true,
  ],
  [
    "an indeterminate add without an element",
    "set-full",
    [...late("add", undefined, "info"), ...op(1, "read", null, [1])],
    "refused",
    NOTED,
  ],
  [
    "a read without a result",
    "register",
    [
      ...op(0, "write", 1),
      { process: 1, type: "invoke", f: "read", value: null },
      { process: 1, type: "ok", f: "read", seen: 1 },
    ],
    "refused",
    { suggestion: "output=seen" },
  ],
  [
    "IDs that are null",
    "unique-ids",
    [...op(0, "generate", null, null), ...op(0, "generate", null, null)],
    "refused",
    NOTED,
  ],
  [
    "a transaction under another function name",
    "rw-register",
    [
      ...op(0, "write", [["w", "x", 1]]),
      ...op(1, "txn", [["w", "y", 1]], "OK"),
      ...op(1, "txn", [["r", "x", null]], [["r", "x", 1]]),
    ],
    true,
    NOTED,
  ],
  ...[
    op(0, "txn", [["write", "x", 1]]),
    op(0, "txn", [{ op: "w", key: "x", value: 1 }]),
    op(0, "txn", ["W", "x", 1]),
    op(0, "write", ["x", 1], "OK"),
  ].map((write): Case => [
    `a transaction written as ${write[0].f} ${JSON.stringify(write[0].value)}`,
    "rw-register",
    [...write, ...op(1, "txn", [["r", "x", null]])],
    false,
    NOTED,
  ]),
  [
    "keys in a separate field",
    "register",
    [
      ...[...op(0, "write", 1), ...op(1, "read", null, 1)]
        .map((event) => ({ ...event, key: "x" })),
      ...op(0, "write", 2).map((event) => ({ ...event, key: "y" })),
      ...op(1, "read", null, 1).map((event) => ({ ...event, key: "x" })),
    ],
    true,
  ],
  [
    "reads whose argument is only the key",
    "register",
    [
      ...op(0, "write", ["x", 1], "OK"),
      ...op(0, "write", ["y", 2], "OK"),
      ...op(1, "read", "x", 1),
    ],
    true,
  ],
  [
    "a compare-and-set that returns the current value",
    "cas-register",
    [...op(0, "write", 5), ...op(0, "cas", [3, 2], 5)],
    "refused",
    NOTED,
  ],
  [
    "a compare-and-set with named arguments",
    "cas-register",
    [
      ...op(0, "write", 1),
      ...op(0, "cas", { from: 1, to: 2 }, true),
      ...op(0, "read", null, 1),
    ],
    false,
  ],
  [
    "a set that is read as a number",
    "set-full",
    [...op(0, "add", 7), ...op(1, "read", null, 1)],
    "refused",
    NOTED,
  ],
  [
    "adds whose arguments are strings",
    "pn-counter",
    [...op(0, "add", "1"), ...op(1, "read", null, 0, "ok", { final: true })],
    false,
    NOTED,
  ],
  [
    "balances that are strings",
    "bank",
    [
      ...op(0, "read", null, { a: "10", b: "5" }),
      ...op(0, "read", null, { a: "9", b: "5" }),
    ],
    false,
  ],
  [
    "rows of a single column",
    "register",
    [
      ...op(1, "read", null, []),
      ...op(0, "write", 5),
      ...op(1, "read", null, [5]),
      ...op(1, "read", null, [[5]]),
    ],
    true,
    NOTED,
  ],
  [
    "rows as the results of keyed reads",
    "register",
    [...op(0, "write", ["x", 5]), ...op(1, "read", ["x", null], ["x", [5]])],
    true,
  ],
  [
    "records with a version",
    "register",
    [
      ...op(0, "write", 5),
      ...op(0, "write", 6),
      ...op(1, "read", null, { value: 5, version: 1 }),
    ],
    false,
  ],
  [
    "records with an ambiguous value field",
    "register",
    [...op(0, "write", 5), ...op(1, "read", null, { a: 5, b: 1 })],
    "refused",
    { suggestion: "value=a" },
  ],
  [
    "records that were written as values",
    "register",
    [
      ...op(0, "write", { value: 5 }),
      ...op(0, "write", { value: 6 }),
      ...op(1, "read", null, { value: 6 }),
    ],
    true,
  ],
  [
    "elements in rows",
    "set",
    [
      ...op(0, "add", 5),
      ...op(0, "add", 6),
      ...op(1, "read", null, [[5], [6]]),
    ],
    true,
  ],
  ...[false, "empty", []].map((result): Case => [
    `an empty queue that returns ${JSON.stringify(result)}`,
    "fifo-queue",
    [
      ...op(1, "dequeue", null, result),
      ...op(0, "enqueue", 5),
      ...op(1, "dequeue", null, 5),
    ],
    true,
    NOTED,
  ]),
  [
    "a non-empty queue that returns null",
    "fifo-queue",
    [...op(0, "enqueue", 5), ...op(1, "dequeue", null, null)],
    false,
  ],
  ...(["success", "ok"] as const).map((flag): Case => [
    `an ok event whose "${flag}" field is false`,
    "register",
    [
      ...op(0, "write", 5).map((event) => ({
        ...event,
        [flag]: event.type !== "ok",
      })),
      ...op(1, "read", null, null),
    ],
    "refused",
    NOTED,
  ]),
  [
    "enqueues that return the length after a dequeue",
    "fifo-queue",
    [
      ...op(0, "enqueue", 1),
      ...op(0, "enqueue", 2),
      ...op(1, "dequeue", null, 1),
      ...op(0, "enqueue", 3, 2),
      ...op(1, "dequeue", null, 2),
      ...op(1, "dequeue", null, 3),
    ],
    true,
  ],
  [
    "increments that return the new sum",
    "counter",
    [
      ...op(0, "incr", null, 1),
      ...op(1, "INCR", null, 2),
      ...op(1, "get", null, "2"),
    ],
    true,
    NOTED,
  ],
  [
    "adds that record only the new sum",
    "counter",
    [
      ...op(0, "add", null, 1),
      ...op(1, "add", null, 2),
      ...op(1, "read", null, 2),
    ],
    "refused",
    NOTED,
  ],
  [
    "functions with capitals and colons",
    "register",
    [...op(0, "Write", 1), ...op(1, ":read", null, 2)],
    false,
    NOTED,
  ],
  [
    "locks by other names",
    "mutex",
    [...op(0, "Lock", null), ...op(0, "Unlock", null), ...op(1, "Lock", null)],
    true,
    NOTED,
  ],
  ...Object.entries({
    counter: ["add", "read", 2],
    set: ["add", "read", [2]],
    "set-full": ["add", "read", [2]],
    queue: ["enqueue", "dequeue", 2],
  }).flatMap(([model, [put, take, result]]) =>
    [false, true].map((isBeside): Case => {
      const at = (key: string, f: unknown, value: unknown, result = value) =>
        isBeside
          ? op(0, `${f}`, value, result).map((event) => ({ ...event, key }))
          : op(0, `${f}`, [key, value], [key, result]);
      return [
        `two keys, ${isBeside ? "beside" : "in"} the value`,
        model,
        [
          ...at("x", put, 1),
          ...at("y", put, 2),
          ...at("x", take, null, result),
        ],
        false,
      ];
    })
  ),
  [
    "balances in a list",
    "bank",
    [...op(0, "read", null, [10, 10]), ...op(0, "read", null, [8, 10])],
    false,
  ],
];
for (const [about, model, events, valid, expected] of cases) {
  Deno.test(`operations: ${about}, checked as ${model}: ${valid}`, async (t) => {
    const found = outcomeOf(model, ...events);
    assert.equal(found.valid, valid, found.text);
    // The shells of Windows take double quotes.
    const text = found.text.replaceAll(
      /--map "(\S+)"/g,
      (all, rule) => IS_WINDOWS ? `--map '${rule}'` : all,
    );
    if (expected !== undefined) await wording.assert(t, text);
    if (typeof expected === "object") {
      assert.ok(found.text.includes(expected.suggestion), found.text);
    }
  });
}
