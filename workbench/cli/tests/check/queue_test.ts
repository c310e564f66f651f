/** Tests what `check` tells a user who has recorded a queue. */
import assert from "node:assert/strict";
import { op } from "@glomers/test-support/histories";
import { CheckFolder } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** Returns a history that enqueues 20 values and drains only the first ones. */
function queueHistory(drained: number): string[] {
  const values = Array.from({ length: 20 }, (_, i) => i);
  return [
    ...values.flatMap((value) => op(0, "enqueue", value)),
    ...op(1, "drain", null, values.slice(0, drained)),
  ].map((event) => JSON.stringify(event));
}

Deno.test(
  "check: --json counts the anomalies that no finding describes",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    desk.write("lost.jsonl", ...queueHistory(2))
      .write("ok.jsonl", ...queueHistory(20));
    const { out } = await desk.check(
      "lost.jsonl",
      "ok.jsonl",
      "--model=total-queue",
      "--json",
      "--no-report",
    );
    const [lost, ok] = JSON.parse(out).histories;
    assert.deepEqual(lost.anomalyCounts, { lost: 18 });
    assert.deepEqual(ok.anomalyCounts, {});
  },
);

Deno.test("check: the error for an unknown function names the models that have it", async () => {
  using desk = new CheckFolder();
  desk.write("ok.jsonl", ...queueHistory(20));
  const { code, err } = await desk.checkInProcess(
    "ok.jsonl",
    "--model=fifo-queue",
  );
  assert.equal(code, 2);
  assert.match(err, /\btotal-queue\b/);
});
