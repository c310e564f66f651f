/** Compares the early end of a benchmark with the figures of its whole run. */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { stageFigures } from "../exercises/stage_figures.ts";
import { runWith } from "../exercises/stage_jobs.ts";
import { needs, triedSeeds } from "@glomers/test-support";

const FLAGS =
  "-w broadcast --node-count 9 --latency 100 --rate 100 --time-limit 3";

for (const figure of ["msgsPerOp", "max"] as const) {
  Deno.test(
    `limits: a run ends early only if it would miss ${figure}`,
    needs("slow"),
    async () => {
      const seeds = new InProcessSeeds();
      for (const seed of triedSeeds(["a", "b", "c"])) {
        const run = runWith(FLAGS, `${INSTALLATION}broadcast.ts`, seed);
        const { figures } = await seeds.run({ run, want: "figures" });
        const whole = stageFigures(figures!)[figure];
        const missOf = async (limit: number, minMessages = 0) =>
          (await seeds.run({ run, limits: { [figure]: limit, minMessages } }))
            .miss;
        assert.equal(await missOf(whole + 0.01), undefined);
        assert.equal(await missOf(whole / 4, 1e6), undefined);
        const miss = await missOf(whole / 4);
        assert.equal(miss?.figure, figure);
        assert.ok(
          miss.atLeast <= whole && miss.time < 3000,
          JSON.stringify(miss),
        );
      }
    },
  );
}
