import assert from "node:assert/strict";
import {
  foldedScale,
  legible,
  piecesOf,
  routeOf,
} from "../../workloads/values/route.ts";
import { faultOf, lostValueRun } from "@glomers/test-support/runs";

Deno.test("route: a route shows the nodes that lack the value, the partition and the lost message", () => {
  const route = routeOf(lostValueRun(), 7);
  assert.deepEqual(
    route?.lanes.map(({ nodes, lacks }) => [...nodes, lacks]),
    [["n2", true], ["n0", false], ["n1", false]],
  );
  assert.deepEqual(
    route?.hops.map(({ from, to, isLost }) => [from, to, isLost]),
    [["n0", "n1", false], ["n0", "n2", true]],
  );
  assert.deepEqual(route?.walls, [{ start: 50, end: 500 }]);
  assert.equal(route?.pieces.length, 3);
});

Deno.test("route: a value that no client wrote has no route", () => {
  assert.equal(routeOf(lostValueRun(), 8), undefined);
  assert.equal(routeOf(lostValueRun({ workload: "kafka" }), 7), undefined);
});

Deno.test("route: the scale is monotonic and collapses idle periods", () => {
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

Deno.test("route: a node that is killed twice lacks the value from the first kill", () => {
  const kill = (start: number, end: number) =>
    faultOf({ kind: "kill", start, end, nodes: ["n1"] });
  const { operations, ...run } = lostValueRun({
    faults: [kill(300, 600), kill(900, 1200)],
  });
  const forgot = operations.map((operation) =>
    operation.f === "read" && operation.node === "n1"
      ? { ...operation, result: [] }
      : operation
  );
  const route = routeOf({ ...run, operations: forgot }, 7);
  const n1 = route?.lanes.find(({ nodes: [name] }) => name === "n1");
  assert.deepEqual(n1, {
    nodes: ["n1"],
    lacks: true,
    known: [{ start: 120, end: 300 }],
  });
});

Deno.test("route: when labels overlap, the first is kept", () => {
  const [a, b, c] = [100, 104, 200].map((x) => ({ x, text: "19.3 s" }));
  assert.deepEqual(legible([a, b, c]), [a, c]);
});
