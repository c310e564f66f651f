/** Tests that an inferred model passes only what the other fitting one passes. */
import assert from "node:assert/strict";
import {
  chunksOf,
  type Event,
  jsonLines,
  op,
} from "@glomers/test-support/histories";
import { knownModel } from "../../reading/models/by_name.ts";
import {
  contentsOf,
  parseFiles,
  prepareContents,
} from "../../pipeline/contents.ts";
import { inferModel } from "../../pipeline/infer_model.ts";
import { checkPrepared } from "../../pipeline/pipeline.ts";
import { withRival } from "../../pipeline/rivals.ts";
import { type CheckResult } from "../../findings/result.ts";

async function checkInferred(events: Event[][]): Promise<CheckResult> {
  const options = { format: undefined, map: [], strict: false };
  const parsed = await parseFiles(
    ["history.jsonl"],
    (_, parse) => parse(chunksOf(jsonLines(events.flat()))),
    options,
  );
  const contents = contentsOf(parsed, options);
  const model = knownModel(inferModel(contents) ?? "") ?? assert.fail();
  const requested = { options: {}, isExplicit: false };
  return checkPrepared(
    prepareContents(contents, withRival(model, contents), requested),
  );
}

const inc = (result: number) => op(0, "inc", null, result);
const read = (result: unknown) => op(0, "read", null, result);
const lock = (process: number) => op(process, "acquire", null);
const unlock = (process: number) => op(process, "release", null);
const enqueue = op(0, "enqueue", 1);
const drain = (...values: number[]) => op(0, "drain", null, values);

/** Two models, and histories that both, only the second, or neither passes. */
const families: readonly [string[], Event[][], Event[][], Event[][]][] = [
  [
    ["counter", "monotonic"],
    [inc(1), inc(2), inc(3), read(3)],
    [inc(1), inc(2), inc(2), read(2)],
    [inc(1), inc(2), read(2), read(1)],
  ],
  [
    ["owner-aware-mutex", "mutex"],
    [lock(1), unlock(1), lock(2)],
    [lock(1), unlock(2), lock(3)],
    [lock(1), lock(2)],
  ],
  [
    ["queue", "total-queue"],
    [enqueue, drain(1)],
    [enqueue, op(0, "dequeue", null, 1), drain(1)],
    [enqueue, drain(1, 2)],
  ],
];

for (const [models, correct, disputed, broken] of families) {
  Deno.test(`inference asks only if ${models.join(" and ")} disagree`, async () => {
    assert.equal((await checkInferred(correct)).valid, true);
    assert.equal((await checkInferred(broken)).valid, false);
    const { valid, answers = [] } = await checkInferred(disputed);
    assert.equal(valid, "unknown");
    assert.deepEqual(
      answers.map(({ flags }) => flags),
      models.map((name) => ["--model", name]),
    );
  });
}

Deno.test("a rival that cannot read the values raises no question", async () => {
  const events = [op(0, "inc", "x", { x: 1 }), read({ x: 1, y: 0 })];
  assert.equal((await checkInferred(events)).valid, true);
});
