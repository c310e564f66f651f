/** Tests that the table of levels agrees with itself and with the verdict. */
import assert from "node:assert/strict";
import { assertVerified } from "@glomers/test-support/evidence";
import {
  history,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { check } from "../../mod.ts";
import { explainedTypes } from "../../findings/result.ts";

const CASES = [
  ["lost update", "r x 1, w x 2\nr x 1, w x 3"],
  ["stale read", "w x 2\n\nr x 1\n\nr x 2"],
  ["stale read", "w x _\n\nr x _\n\nr x 1"],
  ["lost write", "w x 2\n\nr x 1\n\nr x 1\n\nr x 1"],
  ["non-repeatable read", "r x 1, r x 2\nw x 2"],
] as const;

for (const [name, text] of CASES) {
  Deno.test(`one ${name} is named once: ${JSON.stringify(text)}`, () => {
    const history = transactionHistory(`w x 1, w y 1\n\n${text}`);
    const result = check(history, "rw-register", { allLevels: true });
    assertVerified(result, history);
    const { levels } = result.isolation ?? assert.fail();
    const rows = levels.filter(({ status }) => status === "violated")
      .map(({ anomalies }) => anomalies.map(({ name }) => name));
    assert.ok(rows.length > 0);
    for (const names of [explainedTypes(result), ...rows]) {
      assert.deepEqual(names.map((full) => full.split(" (")[0]), [name]);
    }
  });
}

Deno.test("a level that holds implies the weaker ones without dependencies", () => {
  const history = transactionHistory("w x 1\n\nw x 2\n\nr x 1\n\nr y null");
  const { isolation } = check(
    history.with(5, { ...history[5], type: "info" }),
    "rw-register",
    { allLevels: true },
  );
  const { levels, notes } = isolation ?? assert.fail();
  assert.ok(levels.every(({ status }) => status === "not violated"));
  assert.match(notes[0], /committed/);
});

Deno.test("the notes on unread writes and on repeatable read appear only where they matter", () => {
  const writeSkew = history(
    ...op(0, "txn", [["r", "x", null], ["w", "y", 1]]),
    ...op(1, "txn", [["r", "y", null], ["w", "x", 1]]),
  );
  const topicsAt = (level: string, allLevels = false): string[] => {
    const options = { consistencyModels: [level], allLevels };
    const { notes } = check(writeSkew, "rw-register", options).isolation ??
      assert.fail();
    return ["stores nothing", "PostgreSQL"].filter((topic) =>
      notes.join().includes(topic)
    );
  };
  assert.deepEqual(topicsAt("serializable"), []);
  assert.deepEqual(topicsAt("repeatable-read"), ["PostgreSQL"]);
  assert.ok(topicsAt("snapshot-isolation").includes("stores nothing"));
  assert.deepEqual(topicsAt("serializable", true), [
    "stores nothing",
    "PostgreSQL",
  ]);
});
