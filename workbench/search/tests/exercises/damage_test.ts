/** Tests the damaging steps that messages alone prove, as in any language. */
import assert from "node:assert/strict";
import { damageOf } from "@glomers/analysis/explanation";
import { verifyExplanation } from "@glomers/test-support/evidence";
import { completeRun, sequentialRunner } from "@glomers/test-support/runs";
import { checkStage } from "../../exercises/check_stage.ts";
import { reduceFailure } from "../../reduce_failure.ts";
import { wrongAnswers } from "./answers/answers.ts";
import { stageNamed } from "./runner.ts";
import { sized } from "@glomers/test-support";

const SHRINK_RUNS = sized({ quick: 15, full: 60 });

const EXPECTED: Readonly<Record<string, RegExp>> = {
  "append without cas": /write #\d+ replaced \[\d+\].* written after n0's read/,
  "refresh after the read": /read #\d+ was stale/,
  "acknowledge a failed cas": /cas #\d+ failed.* acknowledged add/,
  "update the node's key without a lock": /write #\d+ replaced .* below/,
  "poll after the offset": /without \d+ .* had returned it/,
  "poll from the start of the log": /with the offsets/,
  "kafka/1_each_its_own": /also gave to/,
  "send the writes once": /update #\d+ to n\d was lost/,
  "abort concurrent transactions": /^no mark$/,
};

for (const [name, expected] of Object.entries(EXPECTED)) {
  Deno.test(`damage: the mark states what "${name}" did to a value`, async () => {
    const { stages, program } = wrongAnswers.find((answer) =>
      answer.name === name
    ) ?? assert.fail();
    const runner = sequentialRunner(program);
    const { explanation, smallest } = await checkStage(stageNamed(stages[0]), {
      program: "node.ts",
      runner,
      level: "strict",
      stopAtFirstFailure: true,
      reduce: (found) => reduceFailure(found, runner, { runs: SHRINK_RUNS }),
    });
    assert.ok(explanation && smallest);
    assert.match(damageOf(explanation)?.text ?? "no mark", expected);

    const { history, events } = await completeRun(smallest.run, program);
    assert.deepEqual(verifyExplanation(explanation, history, events), []);
    // The verifier notices a change of any number in the mark.
    for (const { damage, ...entry } of explanation.timeline) {
      if (damage === undefined) continue;
      for (const { index } of damage.text.matchAll(/\d+/g)) {
        const text = `${damage.text.slice(0, index)}99${
          damage.text.slice(index)
        }`;
        const timeline = [{ ...entry, damage: { ...damage, text } }];
        const problems = verifyExplanation(
          { faults: [], timeline },
          history,
          events,
        );
        assert.notDeepEqual(problems, [], text);
      }
    }
  });
}
