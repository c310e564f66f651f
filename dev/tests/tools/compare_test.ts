/** Tests how `deno task dev compare` judges the answers of several versions. */
import assert from "node:assert/strict";
import {
  type AcceptedLoss,
  type Answer,
  differenceOf,
  isFailure,
} from "../../tools/compare/differences.ts";
import { generateLog, type Log } from "../../tools/compare/logs.ts";
import { root } from "../../tools/mutants/planting.ts";
import { needs } from "@glomers/test-support";

const log: Log = { ...await generateLog("ci/1"), truth: "invalid" };

const answer = (verdict: Answer["verdict"], cpuMs = 100): Answer => ({
  verdict,
  cpuMs,
  output: "",
});

/** Returns the kind of difference, and whether it fails the task. */
function judge(
  candidate: Answer,
  release: Answer,
  losses: AcceptedLoss[] = [],
): [string, boolean] | undefined {
  const difference = differenceOf(log, [
    candidate,
    answer("refused", 1),
    release,
  ], losses);
  return difference && [difference.kind, isFailure(difference)];
}

Deno.test("compare: a verdict is lost only if some release was right", () => {
  assert.deepEqual(judge(answer("unknown"), answer("invalid")), ["lost", true]);
  assert.deepEqual(judge(answer("refused"), answer("invalid")), ["lost", true]);
  assert.equal(judge(answer("unknown"), answer("valid")), undefined);
});

Deno.test("compare: a reason excuses a loss, but no wrong verdict or crash", () => {
  const excused = (verdict: Answer["verdict"]) =>
    judge(answer(verdict), answer("invalid"), [{
      reason: "any",
      applies: () => true,
    }]);
  assert.deepEqual(excused("unknown"), ["accepted", false]);
  assert.deepEqual(excused("valid"), ["wrong", true]);
  assert.deepEqual(excused("crashed"), ["wrong", true]);
});

Deno.test("compare: longer times are listed, and never fail the task", () => {
  const release = answer("invalid", 100);
  assert.equal(judge(answer("invalid", 149), release), undefined);
  assert.deepEqual(judge(answer("invalid", 150), release), ["slower", false]);
  assert.deepEqual(judge(answer("stopped"), release), ["stopped", false]);
});

Deno.test("compare: the name of a log determines it", async () => {
  assert.equal((await generateLog("ci/1")).text, log.text);
  assert.notEqual((await generateLog("ci/3")).text, log.text);
});

Deno.test(
  "compare: the split brain that abb4aac6 left undecided fails the task",
  needs("slow"),
  async () => {
    const { code, stdout } = await new Deno.Command(Deno.execPath(), {
      args: [
        "task",
        "--quiet",
        "dev",
        "compare",
        "--candidate=abb4aac6",
        "--against=f77e98e1",
        "--cap=600",
        "ci/1",
      ],
      cwd: root,
      stderr: "inherit",
    }).output();
    assert.match(new TextDecoder().decode(stdout), /^lost ci\/1:/m);
    assert.equal(code, 1);
  },
);
