import assert from "node:assert/strict";
import {
  shownEntries,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { parseRun } from "@glomers/cluster/options";
import { message, type Program } from "@glomers/maelstrom";
import { verifyBackbone } from "@glomers/test-support/evidence";
import { completeRun, sequentialRunner } from "@glomers/test-support/runs";
import { explainFailure } from "../explanation/explain_failure.ts";

const beat = message("beat", {});

/** Answers at the next of many identical heartbeats, and repeats its eighth ID. */
const deferring: Program = (node) => {
  const waiting: (() => void)[] = [];
  let count = 0;
  node.every(20, () => node.send(node.peers[0], beat({})));
  node.on(beat, () => waiting.shift()?.());
  node.serve("unique-ids", {
    async generate() {
      await new Promise<void>((resolve) => waiting.push(resolve));
      return { type: "generate_ok", id: ++count === 9 ? 8 : count };
    },
  });
};

async function explained() {
  const run = parseRun(
    "--program node.ts -w unique-ids --node-count 2 --concurrency 1 --rate 5 --time-limit 4 --latency 3 --seed a"
      .split(" "),
  );
  const runner = sequentialRunner(deferring);
  const { explanation } = await explainFailure({
    run,
    verdict: await runner.run({ run }),
  }, runner);
  assert.ok(explanation);
  const { result, history, events } = await completeRun(run, deferring);
  return {
    path: shownEntries(explanation),
    problemsOf: (timeline: readonly TimelineEntry[]) =>
      verifyBackbone(
        { ...explanation, timeline },
        result.findings[0],
        history,
        events,
      ),
  };
}

Deno.test("backbone: a path ends with a wrong reply and the routine message before it", async () => {
  const { path, problemsOf } = await explained();
  const [cause, reply] = path.slice(-2);
  assert.deepEqual([cause.type, reply.type, cause.at], [
    "beat",
    "generate_ok",
    reply.at,
  ]);
  assert.deepEqual(problemsOf(path), []);
});

Deno.test("backbone: the verifier rejects a path that breaks any of its rules", async () => {
  const { path, problemsOf } = await explained();
  const broken = {
    "no request": path.filter(({ type }) => type !== "generate"),
    "no cause": path.toSpliced(-2, 1),
    "a later step": [...path, { at: 10_000, text: "on n1" }],
    "silent omissions": path.map((entry) => ({
      ...entry,
      omission: undefined,
    })),
  };
  for (const [name, timeline] of Object.entries(broken)) {
    assert.notDeepEqual(problemsOf(timeline), [], name);
  }
});
