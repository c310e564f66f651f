import assert from "node:assert/strict";
import counter from "../../counter.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { searchSeeds, tries } from "@glomers/test-support";

function run(seed: number, flags: string) {
  const args = ["--program", "-", "--seed", `${seed}`, ...flags.split(" ")];
  return simulate(parseRun(args), counter);
}

const FAULTS = "--nemesis partition,kill,pause --nemesis-interval 3 " +
  "--p-loss 0.05 --p-duplicate 0.05 --latency 20 --latency-dist exponential";

for (const workload of ["g-counter", "pn-counter"]) {
  Deno.test(`counter: ${workload} reads are exact after every fault`, async () => {
    for (const seed of searchSeeds(tries(20))) {
      const result = await run(
        seed,
        `-w ${workload} --node-count 3 --rate 100 --time-limit 20 ${FAULTS}`,
      );
      const text = `seed ${seed}: ${result.explanation.join("\n")}`;
      assert.equal(result.valid, true, text);
    }
  });
}

Deno.test("counter: an operation needs at most one message between servers", async () => {
  const result = await run(
    1,
    "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
  );
  assert.equal(result.valid, true, result.explanation.join("\n"));
  assert.ok(
    (result.net.servers.msgsPerOp ?? 0) <= 1,
    JSON.stringify(result.net),
  );
});
