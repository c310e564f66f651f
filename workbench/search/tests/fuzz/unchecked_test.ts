/** Checks that a search does not pass on the strength of unchecked runs. */
import assert from "node:assert/strict";
import { ErrorCode, type Program, RpcError } from "@glomers/maelstrom";
import { simulate } from "@glomers/cluster/run";
import { sequentialRunner } from "@glomers/test-support/runs";
import { parseSearchSpace } from "../../fuzz/fuzz_flags.ts";
import { fuzz } from "../../fuzz/fuzzer.ts";
import { Statistics } from "../../fuzz/statistics.ts";

async function search(program: Program): Promise<Statistics> {
  const flags =
    "--program - -w unique-ids --node-count 1..3 --nemesis pause --time-limit 3 --rate 10 --seed 1";
  const space = parseSearchSpace(flags.split(" "));
  const statistics = new Statistics();
  for await (
    const result of fuzz(space, sequentialRunner(program), (n) => n <= 20)
  ) statistics.add(result);
  return statistics;
}

Deno.test("fuzz: a search with many unchecked runs names their reason and a run that replays", async () => {
  const program: Program = (node) =>
    node.serve("unique-ids", {
      generate() {
        if (node.ids.length === 3) {
          return { type: "generate_ok", id: node.random() };
        }
        throw new RpcError(ErrorCode.temporarilyUnavailable, "no quorum");
      },
    });
  const { gap, notes } = await search(program);
  assert.match(`${gap?.reason}`, /^\d+ of 20 runs could not be checked/);
  assert.match(notes.join(), /No request succeeded/);
  const { run, verdict } = gap!.example!;
  const { valid, net } = await simulate(run, program);
  assert.deepEqual([valid, net.all.msgCount], ["unknown", verdict.messages]);
});

Deno.test("fuzz: a search is unknown if one node replies with a wrong in_reply_to", async () => {
  const { gap, notes } = await search((node) =>
    node.serve("unique-ids", {
      async generate(_, { src }) {
        if (node.id === "n1") {
          node.send(src, {
            type: "generate_ok",
            id: node.random(),
            in_reply_to: 9999,
          });
          await node.sleep(1e6);
        }
        return { type: "generate_ok", id: node.random() };
      },
    })
  );
  assert.match(`${gap?.reason}`, /be checked/);
  assert.match(notes.join(), /in_reply_to/);
});
