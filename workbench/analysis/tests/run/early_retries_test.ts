/**
 * Tests the detection of requests that are retried before their reply arrives.
 */
import assert from "node:assert/strict";
import { broadcast } from "@glomers/solutions";
import { compareAndSet, untilHeard } from "@glomers/lessons/programs";
import { type Program } from "@glomers/maelstrom";
import {
  describeEarlyRetries,
  findEarlyRetries,
} from "../../run/early_retries.ts";
import { type Messages } from "../../run/document.ts";
import { loadWording, needs } from "@glomers/test-support";
import { diagnosed } from "@glomers/test-support/runs";

const wording = loadWording(import.meta.url);

const BROADCAST = "-w broadcast --node-count 5 --rate 10";

async function messagesOf(program: Program, flags: string): Promise<Messages> {
  const { run } = await diagnosed(program, `${flags} --time-limit 3 --seed 1`);
  return run.messages ?? assert.fail();
}

Deno.test(
  "early retries: a timeout below the round trip is reported",
  needs("slow"),
  async (t) => {
    const messages = await messagesOf(untilHeard, `${BROADCAST} --latency 500`);
    const retries = findEarlyRetries(messages) ?? assert.fail();
    assert(retries.count > 0.2 * retries.total);
    assert(retries.roundTrip >= 1000);
    await wording.assert(
      t,
      describeEarlyRetries(messages, 30) ?? assert.fail(),
    );
  },
);

Deno.test("early retries: retries after a loss and equal reads of a store are not counted", async () => {
  const runs: readonly (readonly [Program, string])[] = [
    [untilHeard, `${BROADCAST} --latency 20 --p-loss 0.1`],
    [broadcast, `${BROADCAST} --latency 100`],
    [compareAndSet, "-w g-counter --concurrency 4n --rate 100 --latency 50"],
  ];
  for (const [program, flags] of runs) {
    assert.equal(findEarlyRetries(await messagesOf(program, flags)), undefined);
  }
});
