/** Checks the lin-kv exercise against the programs of the Raft lesson. */
import assert from "node:assert/strict";
import { linKv, type Stage } from "@glomers/exercises";
import { firstFailure, programAt } from "./runner.ts";
import { needs, sized } from "@glomers/test-support";

const [singleNode, replicated] = linKv.stages;

/** Returns the anomalies of a stage's first failing seed, if there is one. */
async function anomaliesOf(
  stage: Stage,
  program: string,
  seeds: number = stage.seeds,
): Promise<readonly string[] | undefined> {
  return (await firstFailure(stage, await programAt(program), seeds))
    ?.verdict.kinds;
}

Deno.test("lin-kv exercise: the starter fails the first stage", async () => {
  assert.ok(await anomaliesOf(singleNode, linKv.starter));
});

Deno.test(
  "lin-kv exercise: a fixed leader passes only the first stage",
  needs("slow"),
  async () => {
    const program = "lessons/raft/1_fixed_leader.ts";
    const seeds = sized({ quick: 5, full: singleNode.seeds });
    assert.equal(await anomaliesOf(singleNode, program, seeds), undefined);
    assert.deepEqual(await anomaliesOf(replicated, program), ["unavailable"]);
  },
);

for (const step of ["2_elections", "3_majority_commit"]) {
  Deno.test(`lin-kv exercise: ${step} loses writes`, async () => {
    const kinds = await anomaliesOf(replicated, `lessons/raft/${step}.ts`);
    assert.match(`${kinds}`, /nonlinearizable|forgotten/);
  });
}
