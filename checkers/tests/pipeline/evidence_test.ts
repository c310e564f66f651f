/** Tests that a history passes only if it could have shown a violation. */
import assert from "node:assert/strict";
import {
  type Event,
  history,
  jsonLines,
  op,
  readText,
} from "@glomers/test-support/histories";
import { check } from "../../mod.ts";

/** A model, a write, and a read with its right result. */
const clients: readonly [string, Event[], [string, unknown, unknown]][] = [
  ["register", op(0, "write", 1), ["read", null, 1]],
  ["kv", op(0, "append", "a"), ["get", null, "a"]],
  ["fifo-queue", op(0, "enqueue", 1), ["dequeue", null, 1]],
  ["stack", op(0, "push", 1), ["pop", null, 1]],
  ["linearizable-set", op(0, "add", 1), ["read", null, [1]]],
  ...["rw-register", "multi-register"].map((model): typeof clients[0] => [
    model,
    [0, 1].flatMap((value) => op(0, "txn", [["w", "x", value]])),
    ["txn", [["r", "x", null]], [["r", "x", 1]]],
  ]),
  [
    "list-append",
    [1, 2].flatMap((value) => op(0, "txn", [["append", "x", value]])),
    [
      "txn",
      [["r", "x", null]],
      [["r", "x", [1, 2]]],
    ],
  ],
];

for (const [model, write, [f, input, output]] of clients) {
  Deno.test(`${model} passes only if a read succeeded`, () => {
    const resultOf = (...reads: Event[]) =>
      check(history(...write, ...reads), model);
    const lost = (["info", "fail"] as const)
      .map((type) => op(1, f, input, input, type));
    for (const reads of [[], ...lost]) {
      const result = resultOf(...reads);
      assert.equal(result.valid, "unknown");
      assert.equal(result.findings?.[0].type, "nothing-read");
      assert.equal(resultOf(...reads, ...op(2, f, input, output)).valid, true);
    }
  });
}

Deno.test("a compare-and-set or a lock is evidence without any read", () => {
  const swap = history(...op(0, "write", 1), ...op(0, "cas", [1, 2]));
  assert.equal(check(swap, "cas-register").valid, true);
  assert.equal(check(history(...op(0, "acquire", null)), "mutex").valid, true);
});

Deno.test("a bank's total is not taken from reads that no transfer separates", () => {
  const read = op(0, "read", null, { a: 6, b: 4 });
  const transfer = op(0, "transfer", { from: "a", to: "b", amount: 0 });
  const verdict = (events: Event[][], totalAmount?: number) =>
    check(history(...events.flat()), "bank", { totalAmount }).valid;
  assert.equal(verdict([read, transfer, read]), true);
  for (
    const events of [[read], [transfer, read, read], [read, read, transfer]]
  ) {
    assert.equal(verdict(events), "unknown");
    assert.equal(verdict(events, 10), true);
    assert.equal(verdict(events, 9), false);
  }
});

Deno.test("a guarantee about sessions needs the clients' names", async () => {
  const records = [[["w", "x", 1]], [["r", "x", null]], [["r", "x", 1]]]
    .map((value, i) => ({ f: "txn", value, start: 2 * i, end: 2 * i + 1 }));
  const verdict = async (level: string, file: object[]) =>
    check(await readText(jsonLines(file)), "rw-register", {
      consistencyModels: [level],
    }).valid;
  const named = records.map((record, process) => ({ ...record, process }));
  for (const level of ["read-your-writes", "strong-session-serializable"]) {
    assert.equal(await verdict(level, records), "unknown");
    assert.equal(await verdict(level, named), true);
  }
  assert.equal(await verdict("serializable", records), true);
  assert.equal(await verdict("strict-serializable", records), false);
});
