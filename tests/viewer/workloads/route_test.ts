import assert from "node:assert/strict";
import {
  foldedScale,
  legible,
  piecesOf,
  wayOf,
} from "../../../viewer/workloads/values/route.ts";
import { faultOf } from "../diagram/runs.ts";
import { told } from "../lost_value_run.ts";

Deno.test("way: who lacks a value is beyond a wall, and what was lost is known", () => {
  const way = wayOf(told(), 7);
  assert.deepEqual(
    way?.lanes.map(({ nodes, lacks }) => [...nodes, lacks]),
    [["n2", true], ["n0", false], ["n1", false]],
  );
  assert.deepEqual(
    way?.tellings.map(({ from, to, isLost }) => [from, to, isLost]),
    [["n0", "n1", false], ["n0", "n2", true]],
  );
  assert.deepEqual(way?.walls, [{ start: 50, end: 500 }]);
  assert.equal(way?.pieces.length, 3);
});

Deno.test("way: a value that nobody wrote has none", () => {
  assert.equal(wayOf(told(), 8), undefined);
  assert.equal(wayOf(told({ workload: "kafka" }), 7), undefined);
});

Deno.test("way: time goes on from piece to piece, and is folded between them", () => {
  const pieces = piecesOf([100, 120, 5000], 20);
  assert.deepEqual(pieces, [
    { start: 94, end: 126 },
    { start: 4994, end: 5006 },
  ]);
  const { at, folds } = foldedScale(pieces);
  const places = [94, 100, 126, 3000, 4994, 5006].map(at);
  assert.deepEqual(places, places.toSorted((a, b) => a - b));
  assert.equal(places[0], 0);
  assert.ok(Math.abs(places[5] - 1) < 1e-9);
  assert.ok(Math.abs(folds[0] - places[3]) < 1e-9);
});

Deno.test("way: who is killed twice has forgotten a value since the first time", () => {
  const kill = (start: number, end: number) =>
    faultOf({ kind: "kill", start, end, nodes: ["n1"] });
  const { operations, ...run } = told({
    faults: [kill(300, 600), kill(900, 1200)],
  });
  const forgot = operations.map((it) =>
    it.f === "read" && it.node === "n1" ? { ...it, result: [] } : it
  );
  const way = wayOf({ ...run, operations: forgot }, 7);
  const n1 = way?.lanes.find(({ nodes: [name] }) => name === "n1");
  assert.deepEqual(n1, {
    nodes: ["n1"],
    lacks: true,
    known: [{ start: 120, end: 300 }],
  });
});

Deno.test("way: of labels that would overlap, the first one stays", () => {
  const [a, b, c] = [100, 104, 200].map((x) => ({ x, text: "19.3 s" }));
  assert.deepEqual(legible([a, b, c]), [a, c]);
});
