import assert from "node:assert/strict";
import { describeOneWayPartition, sidesOf } from "@glomers/analysis";
import {
  bandsOf,
  incarnationsOf,
  rowsOf,
  sideOf,
} from "../../diagram/bands.ts";
import { faultOf, runOf } from "@glomers/test-support/runs";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const unheard = { n0: ["n1"], n1: ["n0", "n2"], n2: ["n1"] };

Deno.test("bands: a partition's label lists its sides, smallest first", () => {
  assert.deepEqual(sidesOf(unheard), [["n1"], ["n0", "n2"]]);
  const fault = faultOf({ unheard, end: 10 });
  assert.equal(bandsOf(runOf({ faults: [fault] }))[0].label, "n1 | n0 n2");
  assert.deepEqual([...sideOf(fault)], [["n1", 0], ["n0", 1], ["n2", 1]]);
});

Deno.test("bands: a ring partition has no sides", () => {
  const ring = { n0: ["n1"], n1: ["n2"], n2: ["n0"] };
  assert.equal(sidesOf(ring), undefined);
  const fault = faultOf({
    unheard: ring,
    label: "each node reaches only 2 of 3",
  });
  assert.equal(
    bandsOf(runOf({ faults: [fault] }))[0].label,
    "each node reaches only 2 of 3",
  );
});

Deno.test("bands: a one-way partition has no sides and is described by direction", async (t) => {
  const oneWay = { n0: ["n1"], n2: ["n1"] };
  assert.equal(sidesOf(oneWay), undefined);
  assert.equal(sidesOf({ n1: ["n0", "n2"] }), undefined);
  await wording.assert(t, describeOneWayPartition(oneWay));
  await wording.assert(
    t,
    describeOneWayPartition({ n0: ["n1"], n1: ["n2", "n3"] }),
  );
  const ids = Array.from({ length: 12 }, (_, i) => `n${i}`);
  await wording.assert(
    t,
    describeOneWayPartition(
      Object.fromEntries(ids.slice(1).map((id) => [id, ["n0"]])),
    ),
  );
  await wording.assert(
    t,
    describeOneWayPartition({ n0: ["n1"], n1: ["n2"], n2: ["n3"], n3: ["n4"] }),
  );
});

Deno.test("bands: overlapping faults use different rows, up to three", () => {
  const faults = [[0, 10], [5, 15], [10, 20], [11, 30], [12, 13], [40, 50]]
    .map(([start, end]) => faultOf({ kind: "kill", start, end }));
  const bands = bandsOf(runOf({ faults }));
  assert.deepEqual(bands.map(({ row }) => row), [0, 1, 0, 2, 2, 0]);
  assert.equal(rowsOf(bands), 3);
  assert.equal(rowsOf([]), 0);
});

Deno.test("bands: an incarnation lasts from a start to the next kill", () => {
  const kill = (start: number, end?: number) =>
    faultOf({ kind: "kill", start, end, nodes: ["n0"] });
  const run = runOf({ faults: [kill(100, 200), kill(500, 600)] });
  assert.deepEqual(incarnationsOf(run, "n0"), [
    { start: 0, end: 100 },
    { start: 200, end: 500 },
    { start: 600, end: 1000 },
  ]);
  assert.equal(incarnationsOf(run, "n1").length, 1);
  assert.deepEqual(incarnationsOf(runOf({ faults: [kill(100)] }), "n0"), [
    { start: 0, end: 100 },
  ]);
});

Deno.test("bands: the faults of a script are labeled as scripted", async (t) => {
  const byHand = { byHand: true, end: 20 } as const;
  const bands = bandsOf(runOf({
    faults: [
      faultOf({ ...byHand, kind: "kill", nodes: ["n1"] }),
      faultOf({ ...byHand, kind: "pause", nodes: ["n1"] }),
      faultOf({
        ...byHand,
        f: "cut",
        nodes: ["n0", "n1"],
        unheard: { n0: ["n1"], n1: ["n0"] },
      }),
      faultOf({ ...byHand, kind: "other", f: "drop", label: "message 7" }),
    ],
  }));
  await wording.assert(t, bands.map(({ label }) => label).join("\n"));
});
