import assert from "node:assert/strict";
import uniqueIds from "../../unique_ids.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { sized } from "@glomers/test-support";

Deno.test("unique_ids: IDs are unique under every fault", async () => {
  const rate = sized({ quick: 200, full: 1000 });
  const flags =
    `-w unique-ids --program - --seed test --node-count 3 --rate ${rate} ` +
    "--time-limit 20 --nemesis partition,kill,pause --nemesis-interval 3 " +
    "--p-loss 0.05 --p-duplicate 0.05 --latency 10 --latency-dist exponential";
  const result = await simulate(parseRun(flags.split(" ")), uniqueIds);
  assert.equal(result.valid, true, result.explanation.join("\n"));
});
