import assert from "node:assert/strict";
import { assertMentions } from "@glomers/test-support";
import { ActivityLog } from "../activity_log.ts";

/** Returns the lines of a step that takes 20 s with a share of one core. */
function linesWith(cpuShare: number): string[] {
  const lines: string[] = [];
  let now = 0;
  const log = new ActivityLog((line) => lines.push(line), {
    elapsed: () => now,
    cpu: () => now * cpuShare,
  });
  log.show("checking a.csv");
  for (; now < 20; now += 0.25) log.poll();
  return lines;
}

Deno.test("long work is logged at intervals, with its step and duration", () => {
  const lines = linesWith(1);
  assert.equal(lines.length, 3);
  assertMentions(lines[2], "a.csv", 16);
});

Deno.test("short work on a busy machine is not logged", () => {
  assert.deepEqual(linesWith(0.1), []);
});
