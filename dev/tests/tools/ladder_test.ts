/**
 * Checks the claims of docs/data/ladder.md with a few seeds. `deno task dev ladder`
 * generates that page from a thousand seeds per claim.
 */
import assert from "node:assert/strict";
import { listAppend } from "@glomers/solutions";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { answered, claims, runOf } from "../../tools/ladder.ts";
import { kindsOf } from "@glomers/cluster";
import { needs, triedOf, triedSeeds } from "@glomers/test-support";

const page = Deno.readTextFileSync(
  new URL("../../../docs/data/ladder.md", import.meta.url),
);

for (const claim of triedOf(claims)) {
  const { rung, workload, satisfiedModel, violatedModel } = claim;
  Deno.test(`ladder: ${rung}, ${workload}: satisfies ${satisfiedModel} under all faults`, async () => {
    for (const seed of triedSeeds(["test/1", "test/2"])) {
      const run = runOf(claim, satisfiedModel, seed);
      const { valid, explanation } = await simulate(run, listAppend);
      assert.equal(valid, true, `seed ${seed}: ${explanation.join("\n")}`);
    }
  });

  if (violatedModel === undefined) continue;
  Deno.test(
    `ladder: ${rung}, ${workload}: the documented seed violates ${violatedModel}`,
    needs("slow"),
    async () => {
      const title = `### ${rung} is weaker than ${violatedModel} (${workload})`;
      const [, section = ""] = page.split(`${title}\n`);
      const [, command = ""] = /\n```sh\n(.*)\n```/.exec(section) ?? [];
      const [, anomaly] = /!\[Anomaly: (\S+)\]/.exec(section) ?? [];
      const words = command.split(" simulate ")[1]?.split(" ") ?? [];
      const run = parseRun(words);
      assert.deepEqual(
        run,
        runOf(claim, violatedModel, run.seed),
        "the page is out of date; run `deno task dev ladder`",
      );
      const result = await simulate(run, listAppend);
      assert.equal(result.valid, false);
      assert.ok(kindsOf(result).includes(anomaly), `${anomaly} was not found`);
    },
  );
}

Deno.test(
  "ladder: an isolated node stays available if its consistency model allows it",
  needs("slow"),
  async () => {
    for (const claim of claims) {
      const share = await answered(claim, true);
      const isListAppend = claim.workload === "txn-list-append";
      const expected = claim.rung === "strict-serializable"
        ? 0
        : claim.rung === "causal" && isListAppend ||
            claim.satisfiedModel === "serializable" ||
            claim.rung === "snapshot-isolation"
        ? 0.5 // Only reads succeed, because they use the node's local copy.
        : 1;
      assert.equal(share, expected, `${claim.rung}, ${claim.workload}`);
    }
  },
);
