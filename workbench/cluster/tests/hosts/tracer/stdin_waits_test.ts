import assert from "node:assert/strict";
import { compiled, testWithC } from "@glomers/test-support/system";
import { parseRun } from "../../../api/options.ts";
import { openTracer, simulate } from "../../../api/run.ts";

/** Returns the messages of a node that waits for a number of descriptors. */
async function journalOf(call: string, descriptors: number): Promise<string[]> {
  const flags = "-w unique-ids --node-count 1 --time-limit 1 --rate 50 " +
    `--latency 1 --seed a -- ${call} ${descriptors}`;
  const run = parseRun([
    "--program",
    compiled("heartbeat"),
    ...flags.split(" "),
  ]);
  using tracer = await openTracer(run);
  const { valid, explanation, journal } = await simulate(run, tracer, {
    keepJournal: true,
  });
  assert.equal(valid, true, `${explanation}`);
  return [...journal.events].map(({ time, packet }) =>
    `${time} ${packet.text}`
  );
}

for (const call of ["poll", "select"]) {
  testWithC(
    `tracer: a ${call} on stdin alone is answered as the kernel would`,
    async () => {
      const journal = await journalOf(call, 1);
      assert.ok(journal.some((event) => event.includes("beat")));
      assert.deepEqual(journal, await journalOf(call, 2));
    },
  );
}

testWithC(
  "tracer: input does not run a thread whose epoll ignores stdin",
  async () => {
    const flags =
      "-w unique-ids --node-count 1 --time-limit 3 --rate 100 --seed a";
    const run = parseRun([
      "--program",
      compiled("idle_epoll"),
      ...flags.split(" "),
    ]);
    using tracer = await openTracer(run);
    const { valid, explanation, history } = await simulate(run, tracer);
    assert.equal(valid, true, `${explanation}`);
    assert.ok(history.filter(({ type }) => type === "ok").length > 200);
  },
);
