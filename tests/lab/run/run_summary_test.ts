/** What the lab says of a run, in a line. */
import { verdictOf } from "../../../viewer/report/summary.ts";
import assert from "node:assert/strict";
import {
  headlineOf,
  troubleMissing,
  troubleOf,
} from "../../../lab/run/run_summary.ts";
import { planOf } from "../../../lab/run/plan.ts";
import { findingOf, runOf } from "../../viewer/diagram/runs.ts";
import { told } from "../../viewer/lost_value_run.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

Deno.test("run words: the headline is what went wrong first, or how many numbers got lost", () => {
  const findings = ["first", "second"].map((text) =>
    findingOf({ headline: [text] })
  );
  assert.equal(
    headlineOf(runOf({ workload: "echo", valid: false, findings })),
    "first",
  );
  for (const run of [told(), runOf({})]) {
    assert.equal(headlineOf(run), verdictOf(run));
  }
});

Deno.test("run words: a setting does not speak as if it were the verdict", (t) => {
  const trouble = (flags: string) =>
    troubleOf(planOf(`-w echo --program echo.ts ${flags}`.split(" ")).run);
  wording.assert(t, trouble("--node-count 1"));
  wording.assert(t, trouble("--nemesis kill"));
});

Deno.test("run words: trouble that was asked for and never came is said", (t) => {
  const { run } = planOf(
    "-w echo --program echo.ts --nemesis partition,kill".split(" "),
  );
  const fault = {
    kind: "other",
    index: 0,
    start: 1,
    nodes: [],
    label: "",
  } as const;
  const saying = (...all: string[]) =>
    troubleMissing(run, {
      valid: true,
      faults: all.map((f) => ({ ...fault, f })),
    });
  wording.assert(t, saying());
  wording.assert(t, saying("kill"));
  assert.equal(saying("kill", "start-partition"), undefined);
  assert.equal(troubleMissing(run, { valid: false, faults: [] }), undefined);
});
