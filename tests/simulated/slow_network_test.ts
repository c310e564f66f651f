import assert from "node:assert/strict";
import counter from "../../counter.ts";
import kafka from "../../kafka.ts";
import { type Node, type Program } from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { tries } from "@glomers/test-support";

const run = (program: Program, flags: string) =>
  simulate(
    parseTestOptions(`--bin - --node-count 3 ${flags}`.split(" ")),
    program,
    { keepJournal: true },
  );

const SLOW = "--concurrency 4n --rate 50 --time-limit 20 " +
  "--latency-dist exponential";

for (
  const [program, flags] of [
    [counter, "-w g-counter --latency 1000"],
    [kafka, "-w kafka --latency 500"],
  ] as const
) {
  Deno.test(`${program.name}: no reply is late on a slow network`, async () => {
    for (let seed = 0; seed < tries(10); seed++) {
      const { valid, hazards } = await run(
        program,
        `${flags} ${SLOW} --seed ${seed}`,
      );
      assert.deepEqual([valid, hazards?.lateReplies ?? 0], [true, 0]);
    }
  });
}

Deno.test("kafka: an idle cluster stops asking lin-kv only on a slow network", async () => {
  async function lastRequestAt(latency: number): Promise<number> {
    const flags =
      `-w kafka --rate 0 --time-limit 60 --latency ${latency} --seed a`;
    const { journal } = await run(kafka, flags);
    const last = [...journal.events]
      .findLast(({ packet }) => packet.dest === "lin-kv");
    return last?.time ?? assert.fail("lin-kv received no request");
  }
  assert.ok(await lastRequestAt(500) < 10_000);
  assert.ok(await lastRequestAt(100) > 59_000);
});

Deno.test("a valid run has a note for each hazard on Maelstrom", async () => {
  function careless(node: Node): void {
    let count = 0;
    node.every(100, () => node.linKv.write("poll", 1));
    node.serve("unique-ids", {
      generate(_, { src, body }) {
        const reply = {
          type: "generate_ok" as const,
          id: `${node.id}-${count}`,
        };
        if (count++ > 0) return reply;
        const late = { ...reply, in_reply_to: body.msg_id };
        node.after(6000, () => node.send(src, late));
        return new Promise(() => {});
      },
    });
  }
  const flags = "-w unique-ids --time-limit 10 --latency 300 --seed a";
  const { valid, hazards, notes } = await run(careless, flags);
  assert.equal(valid, true);
  assert.equal(hazards?.lateReplies, 3);
  assert.ok(hazards.serviceRequestsAtEnd > 0);
  assert.equal(notes.length, 2);
});

Deno.test("a run that fails because of a slow handler quotes the node's log of the drop", async () => {
  const slow: Program = (node) =>
    node.serve("echo", {
      echo: ({ echo }) =>
        node.sleep(4700).then(() => ({ type: "echo_ok", echo })),
    });
  const { valid, notes } = await run(slow, "-w echo --time-limit 2 --seed a");
  assert.notEqual(valid, true);
  assert.match(notes.join(), /echo.*--client-timeout/);
});
