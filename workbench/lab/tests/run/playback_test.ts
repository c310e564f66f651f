/** Tests of the start time of playback and the timing of manual faults. */
import assert from "node:assert/strict";
import { justAfter, opensAt } from "../../run/playback.ts";
import { findStep, momentOfLesson, planOfClaim } from "../../run/routes.ts";
import { catalog } from "../../site/lab_page.ts";
import { type Fault } from "@glomers/analysis";
import { operationOf, runOf, simulated } from "@glomers/test-support/runs";
import { noAnswer } from "@glomers/lessons/programs";
import { Recorded } from "@glomers/viewer/playback";

Deno.test("playback: a run opens just before an operation starts", () => {
  const at = opensAt(runOf({
    operations: [operationOf({ start: 500, end: 540 })],
    rows: [{ from: "n0", to: "n1", sent: 510, ended: 530 }],
  }));
  assert.ok(at > 450 && at < 500, `${at}`);
  assert.equal(opensAt(runOf({})), 0);
});

Deno.test("playback: a run with faults opens just after the first fault", () => {
  const fault: Fault = {
    index: 0,
    kind: "kill",
    f: "start-kill",
    nodes: ["n0"],
    label: "n0",
    start: 4312,
    end: 6000,
  };
  const at = opensAt(runOf({
    faults: [fault],
    rows: [{ from: "n0", to: "n1", sent: 510, ended: 530 }],
  }));
  assert.ok(at > 4312 && at < 4313, `${at}`);
});

Deno.test("playback: a lesson opens at the first time that its text mentions", () => {
  const found = findStep("broadcast/3_compare_notes");
  assert.ok(found);
  const { pages } = catalog();
  const momentOf = (n: number) =>
    momentOfLesson(planOfClaim(found, found.step.claims[n]), pages);
  const at = momentOf(0) ?? NaN;
  assert.ok(at >= 2732 && at < 2733, `${at}`);
  assert.equal(momentOf(1), undefined);
});

Deno.test("playback: a manual fault occurs at the first microsecond after the playhead", () => {
  assert.equal(justAfter(0), 0.001);
  assert.equal(justAfter(2000), 2000.001);
  assert.equal(justAfter(1067.4091561), 1067.41);
});

Deno.test("playback: the first lesson opens with its request in flight, not at the timeout", async () => {
  const { run } = await simulated(
    noAnswer,
    "-w echo --node-count 1 --rate 5 --time-limit 5",
  );
  const recorded = Recorded.of(run);
  const { messages } = recorded.at(opensAt(run) + 0.75 * recorded.flight);
  assert.deepEqual(messages.map(({ to }) => to), ["n0"]);
});
