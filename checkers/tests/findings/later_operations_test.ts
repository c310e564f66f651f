/** Tests that a finding does not blame an operation that began after the damage. */
import assert from "node:assert/strict";
import { loadWording } from "@glomers/test-support";
import { type Event, history, op } from "@glomers/test-support/histories";
import { formatFindings } from "../../findings/text.ts";
import { check } from "../../mod.ts";

const wording = loadWording(import.meta.url);

const timedOut = (f: string, value: unknown): Event[] =>
  op(0, f, value, value, "fail", { error: "timeout" });

const firstFinding = (model: string, ...operations: Event[][]) =>
  check(history(...operations.flat()), model).findings![0];

Deno.test("a read is explained only by the failed writes that began before it ended", async (t) => {
  const finding = firstFinding(
    "register",
    timedOut("write", 1),
    op(1, "read", null, 1),
    timedOut("write", 2),
    op(1, "read", null, 2),
  );
  assert.deepEqual(finding.operations, [0, 2]);
  assert.equal(finding.cause?.facts?.length, 1);
  await wording.assert(t, formatFindings([finding]).join("\n"));
});

const WRITES_AND_READS: Record<string, [write: Event[], read: Event[]]> = {
  "rw-register": [
    timedOut("txn", [["w", "x", 2]]),
    op(1, "txn", [["r", "x", null]], [["r", "x", 2]]),
  ],
  "list-append": [
    timedOut("txn", [["append", "x", 2]]),
    op(1, "txn", [["r", "x", null]], [["r", "x", [2]]]),
  ],
  "kafka": [
    timedOut("send", [["send", "x", 2]]),
    op(1, "poll", [["poll"]], [["poll", { x: [[0, 2]] }]]),
  ],
};

for (const [model, [write, read]] of Object.entries(WRITES_AND_READS)) {
  Deno.test(`${model}: the failure of a later write is not blamed for a read`, async (t) => {
    const finding = firstFinding(model, read, write);
    assert.notDeepEqual(
      finding.headline,
      firstFinding(model, write, read).headline,
    );
    assert.equal(finding.cause, undefined);
    await wording.assert(t, formatFindings([finding]).join("\n"));
  });
}
