import assert from "node:assert/strict";
import broadcast from "../../../broadcast.ts";
import untilHeard from "../../../lessons/broadcast/2_until_heard.ts";
import { simulated } from "../simulated.ts";

const load = "-w broadcast --node-count 5 --rate 10 --time-limit 5 --seed 1";

const about =
  /^(\d+) of (\d+) messages between servers repeat a request .*: ([\d.]+) messages a request/;

Deno.test("early retries: a node that waits less than a round trip is told what that costs", async () => {
  const { run } = await simulated(untilHeard, `${load} --latency 500`);
  const note = run.notes.find((it) => about.test(it)) ?? assert.fail();
  const [, early, all] = about.exec(note) ?? [];
  assert(Number(early) > 0.2 * Number(all), note);
});

Deno.test("early retries: who waits long enough, and who repeats what got lost, hears nothing", async () => {
  for (
    const [program, flags] of [
      [untilHeard, "--latency 20 --p-loss 0.1"],
      [broadcast, "--latency 100"],
    ] as const
  ) {
    const { run } = await simulated(program, `${load} ${flags}`);
    assert.deepEqual(run.notes.filter((it) => about.test(it)), []);
  }
});
