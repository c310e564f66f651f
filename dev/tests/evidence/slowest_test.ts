/**
 * Verifies the timeline of the slowest value, which reports of valid runs show.
 */
import assert from "node:assert/strict";
import { broadcast } from "@glomers/solutions";
import { runCase } from "@glomers/test-support/runs";
import { findingsIn, verifyOutcome } from "./outcome.ts";

const subject = runCase(
  "broadcast",
  "-w broadcast --node-count 5 --time-limit 4 --latency 20",
  () => broadcast,
);

const NETWORKS: Readonly<Record<string, string>> = {
  "without faults": "",
  "with message loss": "--p-loss 0.2",
  "with partitions": "--nemesis partition --nemesis-interval 1",
};

for (const [network, flags] of Object.entries(NETWORKS)) {
  Deno.test(`the slowest value ${network} is backed by evidence`, async () => {
    const run = await subject.run("slowest", flags);
    assert.deepEqual(findingsIn(run).map(({ type }) => type), ["slowest"]);
    assert.deepEqual(verifyOutcome(run), []);
  });
}
