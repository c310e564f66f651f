/** Registers as people record them, judged by the library. */
import assert from "node:assert/strict";
import {
  check,
  type CheckOptions,
  type CheckResult,
  HistoryError,
} from "../../../checkers/mod.ts";
import { guessModel } from "../../../checkers/models/guess.ts";
import { parseJson } from "../../../checkers/util/json.ts";
import { type Event, history, op } from "../../support/history.ts";

const judged = (
  events: readonly Event[],
  options: CheckOptions = {},
  model = "cas-register",
): CheckResult => check(history(...events), model, options);

const words = ({ explanation = [], notes = [] }: CheckResult) =>
  [...explanation, ...notes].join("\n");

const read = (value: unknown, process = 0) => op(process, "read", null, value);
const write = (value: unknown) => op(0, "write", value);

/** The same events on a key. */
const at = (key: string, events: readonly Event[]) =>
  events.map((it) => ({ ...it, value: [key, it.value] }));

// ------------------------------------------------------------------------ keys

Deno.test("registers: keys are told in each of the ways that people write them", () => {
  const open = op(1, "read", ["b", null]);
  const written = op(0, "write", ["a", 1]);
  const forms: Readonly<Record<string, readonly Event[]>> = {
    "cas [key, from, to]": [...written, ...op(0, "cas", ["a", 1, 2]), ...open],
    "no value where nobody knows": [
      ...written,
      ...op(2, "write", ["a", 3], "timeout", "info"),
      ...op(3, "cas", ["a", [1, 9]], null, "fail"),
      ...open,
    ],
    "answers without a key": [
      ...op(0, "write", ["a", 1], "OK"),
      ...op(1, "read", ["a", null], 1),
      ...open,
    ],
    "reads that ask for the key alone": [
      ...written,
      ...op(1, "read", "a", 1),
      ...op(1, "read", "b", null),
    ],
    "a field of its own": [
      ...op(0, "write", 1, 1, "ok", { key: "a" }),
      ...op(0, "cas", [1, 2], [1, 2], "ok", { key: "a" }),
      ...op(0, "cas", [2, 3], [2, 3], "ok", { key: "a" }),
      ...op(1, "read", null, null, "ok", { key: "b" }),
    ],
  };
  for (const [name, events] of Object.entries(forms)) {
    const { valid, details, explanation } = judged(events);
    assert.equal(valid, true, `${name}: ${explanation}`);
    assert.equal(details?.keyCount, 2, name);
  }
  const stale = judged([
    ...written,
    ...op(0, "cas", ["a", 1, 2]),
    ...op(1, "read", ["a", null], ["a", 1]),
  ]);
  assert.equal(stale.valid, false);
  assert.match(words(stale), /on key "a" .* changed 1 to 2/s);
});

Deno.test("registers: what can't be told from values is refused, with the remedy", () => {
  const refused: readonly (readonly [readonly Event[], RegExp])[] = [
    [
      [...write(1), ...op(0, "cas", ["a", 1, 2])],
      /line 4: .* \["a",1,2\], but must be \[from, to\]/,
    ],
    [
      [...op(0, "cas", [1, 2]), ...op(0, "read", ["a", null])],
      /line 1: the cas of \[1,2\] has no key/,
    ],
    [op(0, "cas", 2), /is 2, but must be \[from, to\]/],
    [
      [...op(0, "write", 1, 1, "ok", { key: "a" }), ...write(1)],
      /line 3: the write of 1 has no key/,
    ],
  ];
  for (const [events, why] of refused) {
    assert.throws(
      () => judged(events),
      (error) => error instanceof HistoryError && why.test(error.message),
      `${why}`,
    );
  }
});

// -------------------------------------------------------------------- versions

/** As Jepsen's test of etcd: `[version, value]`, open where it is asked. */
const versioned = {
  write: (value: unknown, version: number | null, process = 0) =>
    op(process, "write", [null, value], [version, value]),
  read: (value: unknown, version: number | null, process = 1) =>
    op(process, "read", [null, null], [version, value]),
  cas: (from: number, to: number, version: number) =>
    op(0, "cas", [null, [from, to]], [version, [from, to]]),
};

const right = [
  ...versioned.read(null, null),
  ...versioned.write(3, 1),
  ...versioned.read(3, 1),
  ...versioned.cas(3, 4, 2),
  ...versioned.read(4, 2),
];

Deno.test("registers: values with versions are judged by both", () => {
  const wrong: readonly (readonly [readonly Event[], RegExp])[] = [
    [versioned.read(3, 2), /read 3/],
    [versioned.read(4, 1), /op 11 .* version 1, though op 7 .* version 2/],
    [versioned.write(5, 2), /op 11 .* a write, has version 2, though/],
    [versioned.read(4, 3).concat(versioned.write(6, 3)), /has version 3/],
  ];
  for (const place of [(it: readonly Event[]) => it, at.bind(null, "k")]) {
    const fine = judged(place(right));
    assert.equal(fine.valid, true, words(fine));
    assert.match(words(fine), /read as \[version, value\]/);
    for (const [events, why] of wrong) {
      const result = judged(place([...right, ...events]));
      assert.equal(result.valid, false, `${why}`);
      assert.match(words(result), why);
    }
  }
});

Deno.test("registers: a version is of one value, even among concurrent writes", () => {
  const [begin, end] = versioned.write(5, 1, 2);
  const result = judged([begin, ...versioned.write(3, 1), end]);
  assert.equal(result.valid, false);
  assert.match(words(result), /version 1 is 3 to op 2 .*, and 5 to op 3/);
});

Deno.test("guess: registers with versions are registers, lists are not", () => {
  const plain = right.filter(({ f }) => f !== "cas");
  assert.equal(guessModel(history(...plain)), "register");
  assert.equal(guessModel(history(...at("k", plain))), "register");
  assert.equal(guessModel(history(...write(1), ...read([1]))), undefined);
});

// ------------------------------------------------------- what nobody had written

Deno.test("registers: reads of another type than was written are told, and how many", () => {
  const types = (written: unknown, seen: unknown) =>
    words(
      judged([...write(1), ...write(written), ...read(seen), ...read(written)]),
    );
  assert.match(
    types(2, "2"),
    /read "2", a text, .* is 2, a number.* 1 of 2 reads/s,
  );
  assert.match(types("2", 2), /read 2, a number, .* is "2", a text/);
  assert.match(
    types(true, "true"),
    /read "true", a text, .* true, a truth value/,
  );
  assert.match(types(2, parseJson("2.0")), /read 2.0, a float/);
  assert.match(types("a", '"a"'), /read "\\"a\\"", a text/);
  assert.doesNotMatch(types(2, 3), /types:/);
});

Deno.test("check: other models tell of types, too", () => {
  const txn = (...micros: unknown[][]) =>
    op(
      0,
      "txn",
      micros.map(([f, key, it]) => [f, key, f === "r" ? null : it]),
      micros,
    );
  const models: Readonly<Record<string, readonly Event[]>> = {
    "knossos-set": [...op(0, "add", 1), ...read(["1"])],
    "set": [...op(0, "add", 1), ...read(["1"])],
    "set-full": [...op(0, "add", 1), ...read(["1"])],
    "list-append": [...txn(["append", "x", 1]), ...txn(["r", "x", ["1"]])],
    "rw-register": [...txn(["w", "x", 1]), ...txn(["r", "x", "1"])],
    "total-queue": [...op(0, "enqueue", 1), ...op(0, "dequeue", null, "1")],
  };
  for (const [model, events] of Object.entries(models)) {
    const result = judged(events, {}, model);
    assert.notEqual(result.valid, true, model);
    assert.match(words(result), /read "1", a text, .* is 1, a number/, model);
  }
});

Deno.test("objects: an explanation names what is recorded as failed, and is seen", () => {
  const error = { error: "timeout" };
  const failed = (f: string, value: unknown) =>
    op(1, f, value, value, "fail", error);
  const seen: readonly (readonly [string, readonly Event[], RegExp])[] = [
    ["register", [...write(1), ...failed("write", 2), ...read(2)], /wrote 2/],
    ["register", [...failed("write", 2), ...read(2)], /wrote 2/],
    [
      "cas-register",
      at("k", [...write(1), ...failed("cas", [1, 2]), ...read(2)]),
      /changed 1 to 2/,
    ],
    ["knossos-set", [...failed("add", 3), ...read([3])], /added 3/],
    ["stack", [...failed("push", 3), ...op(0, "pop", null, 3)], /pushed 3/],
    [
      "fifo-queue",
      [...failed("enqueue", 3), ...op(0, "dequeue", null, 3)],
      /enqueued 3/,
    ],
    ["kv", [...failed("put", "b"), ...op(0, "get", null, "b")], /put "b"/],
  ];
  for (const [model, events, what] of seen) {
    const result = judged(events, {}, model);
    assert.equal(result.valid, false, model);
    assert.match(words(result), what, model);
    assert.match(words(result), /failed \(op \d, "timeout"\)/, model);
    assert.match(words(result), /A timeout proves no failure/, model);
  }
  const stale = judged([
    ...write(1),
    ...failed("write", 3),
    ...write(2),
    ...read(1),
  ]);
  assert.doesNotMatch(words(stale), /timeout/);
});

Deno.test("registers: keys are keys where reads tell at both ends what they read", () => {
  const beside = (key: string, events: readonly Event[]) =>
    events.map((it) => ({ ...it, key }));
  const told = (value: unknown) => op(1, "read", value, value);
  for (const keyed of [beside, at]) {
    const right = [
      ...keyed("apples", write(5)),
      ...keyed("pears", write(3)),
      ...keyed("apples", told(5)),
      ...keyed("pears", told(3)),
    ];
    assert.equal(judged(right).valid, true);
    assert.equal(judged(right, {}, "kv").valid, true);
    assert.equal(judged([...right, ...keyed("pears", told(5))]).valid, false);
  }
});
