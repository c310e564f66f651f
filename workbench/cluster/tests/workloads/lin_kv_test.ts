/** Tests of the operations that `lin-kv` generates. */
import assert from "node:assert/strict";
import { linKv } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";

const run = (flags: string) =>
  simulate(
    parseTestOptions(`--bin - -w lin-kv --seed a ${flags}`.split(" ")),
    linKv,
  );

for (const concurrency of ["1", "3", "1n", "8", "2n"]) {
  Deno.test(`lin-kv: --concurrency ${concurrency} generates reads, writes and compare-and-sets`, async () => {
    const { valid, stats } = await run(
      `--node-count 5 --concurrency ${concurrency} --rate 25 --time-limit 4`,
    );
    assert.equal(valid, true);
    for (const f of ["read", "write", "cas"]) {
      assert.ok(JSON.stringify(stats).includes(`"${f}"`), f);
    }
  });
}
