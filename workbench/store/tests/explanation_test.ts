/** Tests storing and reading the explanation of a failure. */
import assert from "node:assert/strict";
import { pack, unpack } from "@glomers/analysis";
import { type Explanation } from "@glomers/analysis/explanation";
import { parseTestOptions } from "@glomers/cli/commands";
import { tellAll } from "@glomers/lessons/programs";
import { assertMentions } from "@glomers/test-support";
import { stringifyExplanation, withExplanation } from "../explanation.ts";
import { replay } from "../run.ts";
import { Store } from "../store.ts";
import { EXPLANATION } from "../stored_formats.ts";
import { readStoredRun } from "../stored_run.ts";

const FLAGS =
  "--bin - -w broadcast --node-count 3 --time-limit 3 --p-loss 0.5 --seed s";

const explanation: Explanation = {
  faults: [{ at: 1.5, text: "n0 is paused", fault: 1, until: 9 }],
  isMinimal: true,
  randomChoices: [],
  timeline: [{ at: 0, text: "init", message: 0, sentAt: 0 }],
  omittedMessages: 3,
};

Deno.test("explanation: a failed run is read with or without it", async (t) => {
  using cleanup = new DisposableStack();
  const folder = Deno.makeTempDirSync();
  cleanup.defer(() => Deno.removeSync(folder, { recursive: true }));
  await replay(parseTestOptions(FLAGS.split(" ")), tellAll, folder, () => {});
  const bare = await readStoredRun(folder);

  await t.step("a run without the file has no note", () => {
    assert.equal(bare.explanation, undefined);
    assert.equal(bare.explanationNote, undefined);
  });

  await t.step("the stored explanation reaches the report", async () => {
    new Store(folder).writeExplanation(stringifyExplanation(explanation));
    const run = await unpack(await pack(await readStoredRun(folder)));
    assert.deepEqual(run.explanation, explanation);
  });

  await t.step("a damaged file is named, and the run still opens", async () => {
    const badEntry = { ...explanation, timeline: [{ at: 0, text: "", to: 1 }] };
    for (const text of ["", '{"faults":', "null", JSON.stringify(badEntry)]) {
      Deno.writeTextFileSync(`${folder}/${EXPLANATION}`, text);
      const run = await readStoredRun(folder);
      assert.equal(run.explanation, undefined);
      assertMentions(run.explanationNote ?? "", EXPLANATION);
      assert.deepEqual(run.findings, bare.findings);
    }
  });

  await t.step("the explanation of a different run becomes a note", () => {
    assert.equal(withExplanation(bare, explanation).explanation, explanation);
    const timeline = [{ ...explanation.timeline[0], sentAt: 7 }];
    for (
      const run of [
        withExplanation(bare, { ...explanation, timeline }),
        withExplanation({ ...bare, valid: true }, explanation),
      ]
    ) {
      assert.equal(run.explanation, undefined);
      assert.ok(run.explanationNote);
    }
  });
});
