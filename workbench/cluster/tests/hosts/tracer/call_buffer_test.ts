/** Compares runs with and without the buffer for frequent system calls. */
import assert from "node:assert/strict";
import { RUNTIMES, tracedRun } from "@glomers/test-support/system";
import { openTracer, simulate } from "../../../api/run.ts";
import { journalLine } from "../../../network/journal.ts";
import { type SimulatedRun } from "../../../options/run_options.ts";
import { needs } from "@glomers/test-support";

/** Returns the messages and logs of a run, and the number of its stops. */
async function observe(run: SimulatedRun, mayBuffer: boolean) {
  const { CallBuffer: { prototype } } = await import(
    "../../../hosts/tracer/call_buffer.ts"
  );
  const { open } = prototype;
  const lines: string[] = [];
  let stops = 0;
  prototype.open = function (thread, calls, until) {
    stops++;
    open.call(this, thread, mayBuffer ? calls : 0, until);
  };
  try {
    using tracer = await openTracer(run);
    await simulate(run, tracer, {
      onMessage: (event) => lines.push(journalLine(event)),
      log: (node, text, time) => lines.push(`${node} ${time} ${text}`),
    });
  } finally {
    prototype.open = open;
  }
  return { lines, stops };
}

const SETTINGS = [
  "-w broadcast --rate 300 --latency 5",
  "-w broadcast --rate 1000 --concurrency 20n --receive-interval 100",
  "-w unique-ids --rate 300 --clock-skew 5000 --nemesis kill,pause --nemesis-interval 0.2",
];

Deno.test(
  "call buffer: a Go node has the same run with fewer stops",
  needs("linux-x64", "go", "slow"),
  async () => {
    const go = RUNTIMES.find(({ name }) => name === "Go")!;
    for (const [seed, flags] of SETTINGS.entries()) {
      const run = tracedRun(
        go,
        `${flags} --node-count 3 --time-limit 0.5 --seed ${seed}`,
      );
      const plain = await observe(run, false);
      const buffered = await observe(run, true);
      assert.deepEqual(buffered.lines, plain.lines);
      assert.ok(
        buffered.stops < 0.9 * plain.stops,
        `${buffered.stops} of ${plain.stops} stops`,
      );
    }
  },
);
