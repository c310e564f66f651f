/** Tests the reuse of workers in a sweep of many programs. */
import assert from "node:assert/strict";
import { parseRun } from "@glomers/cluster/options";
import { abortedVerdict } from "@glomers/search";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { ProgramPools } from "../../commands/sweep/program_pools.ts";

Deno.test("sweep: the seeds of a cell share a pool, and few pools stay open", async () => {
  const count = { opened: 0, closed: 0 };
  await using pools = new ProgramPools(1, () => {
    count.opened++;
    return Object.assign(new InProcessSeeds(), {
      run: () => Promise.resolve(abortedVerdict("")),
      [Symbol.asyncDispose]: () => Promise.resolve(void count.closed++),
    });
  });
  for (const program of "123456") {
    const job = { run: parseRun(["--program", program]) };
    await pools.run(job);
    await pools.run(job);
  }
  assert.deepEqual(count, { opened: 6, closed: 2 });
});
