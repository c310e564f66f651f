/**
 * Tests that findings describe operations as they were recorded.
 */
import assert from "node:assert/strict";
import { formatFindings } from "../../findings/text.ts";
import { type History } from "../../history/history.ts";
import { check, type CheckOptions } from "../../mod.ts";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

type Fields = Record<string, unknown>;

/** Checks operations that ran one after another, a few nanoseconds apart. */
function run(model: string, operations: Fields[], options?: CheckOptions) {
  const records = operations.map((fields, i) => (
    { client: i, start_ns: 2 * i + 1, end_ns: 2 * i + 2, ...fields }
  ));
  const { valid, findings = [] } = check(
    records as unknown as History,
    model,
    options,
  );
  const text = formatFindings(findings).join("\n");
  return { valid, text, names: findings.map((f) => f.called ?? f.type) };
}

const txn = (...value: unknown[]): Fields => ({ op: "txn", value });

Deno.test("a delete is called a delete, and close times are distinct", async (t) => {
  for (const model of ["kv", "register"]) {
    const { text } = run(model, [
      { op: "put", key: "k", value: "a" },
      { op: "del", key: "k" },
      { op: "get", key: "k", value: "a" },
    ]);
    assert.match(text, /delete/);
    assert.equal(new Set(text.match(/[\d.]+ s /g)).size, 3);
    await wording.assert(t, text);
  }
});

Deno.test("a delete step is checked and is called a delete", async (t) => {
  const steps = [["d", "x"], ["delete", "x", null], { op: "del", key: "x" }];
  for (const model of ["rw-register", "multi-register"]) {
    for (const step of steps) {
      const read = (value: unknown) =>
        run(model, [txn(["w", "x", 1]), txn(step), txn(["r", "x", value])]);
      assert.equal(read(null).valid, true);
      assert.equal(read(1).valid, false);
      if (step === steps[0]) await wording.assert(t, read(1).text);
    }
  }
});

Deno.test("a delete step with a result is refused", async (t) => {
  await wording.throws(
    t,
    () => run("rw-register", [txn(["d", "x", false])]),
    Error,
  );
});

Deno.test("a value that was never written is not a lost write", () => {
  const { names } = run("register", [
    { op: "read", value: 7 },
    { op: "read", value: null },
  ], { initial: 7 });
  assert.deepEqual(names, ["vanished-value"]);
});

Deno.test("an update that missed another update of its key is a lost update", () => {
  const { names } = run("list-append", [
    txn(["append", 5, 1]),
    txn(["r", 5, null], ["append", 5, 2]),
    txn(["r", 5, [1, 2]]),
  ], { consistencyModels: ["repeatable-read"] });
  assert.deepEqual(names, ["overwritten-update"]);
});

Deno.test("a compare-and-set that found no key is described with that reason", async (t) => {
  const { valid, text } = run("cas-register", [
    { op: "put", key: "k", value: "a", status: "ok" },
    { op: "cas", key: "k", old: "a", new: "b", status: "not_found" },
  ]);
  assert.equal(valid, false);
  await wording.assert(t, text);
});
