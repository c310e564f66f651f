/** Tests the damaging steps that messages alone prove, as in any language. */
import assert from "node:assert/strict";
import { damageOf } from "@glomers/analysis/explanation";
import { sequentialRunner } from "@glomers/test-support/runs";
import { checkStage } from "../../exercises/check_stage.ts";
import { reduceFailure } from "../../reduce_failure.ts";
import { wrongAnswers } from "./answers/answers.ts";
import { stageNamed } from "./runner.ts";

const EXPECTED: Readonly<Record<string, RegExp>> = {
  "append without cas": /write #\d+ replaced \[\d+\].* written after n0's read/,
  "refresh after the read": /read #\d+ was stale/,
  "acknowledge a failed cas": /cas #\d+ failed.* acknowledged add/,
  "resend deltas without deduplication": /a second time/,
  "ignore commits": /without having written/,
  "send the writes once": /update #\d+ to n\d was lost/,
  "read a missing key as 0": /no request wrote that value/,
  "abort concurrent transactions": /^no mark$/,
};

for (const [name, expected] of Object.entries(EXPECTED)) {
  Deno.test(`damage: the mark states what "${name}" did to a value`, async () => {
    const { stages, program } = wrongAnswers.find((answer) =>
      answer.name === name
    ) ?? assert.fail();
    const runner = sequentialRunner(program);
    const { explanation } = await checkStage(stageNamed(stages[0]), {
      program: "node.ts",
      runner,
      level: "strict",
      stopAtFirstFailure: true,
      reduce: (found) => reduceFailure(found, runner, { runs: 60 }),
    });
    assert.ok(explanation);
    assert.match(damageOf(explanation)?.text ?? "no mark", expected);
  });
}
