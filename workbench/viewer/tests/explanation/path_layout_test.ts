/** Tests the arrangement of a path as a message diagram. */
import assert from "node:assert/strict";
import { type TimelineEntry } from "@glomers/analysis/explanation";
import { layOutPath } from "../../explanation/path_layout.ts";

function message(
  from: string,
  sentAt: number,
  to: string[],
  at: number,
): TimelineEntry {
  return { at, text: "", from, to, node: to[0], sentAt };
}

Deno.test("path diagram: clients share a lane, and services follow the nodes", () => {
  const { lanes } = layOutPath([
    message("lin-kv", 0, ["n10", "n2"], 1),
    message("c1", 1, ["n2"], 2),
    message("n2", 2, ["c7"], 3),
  ]);
  assert.deepEqual(lanes, ["clients", "n2", "n10", "lin-kv"]);
});

Deno.test("path diagram: an arrow starts where its message was sent", () => {
  const { arrows } = layOutPath([
    message("c1", 1, ["n0"], 1),
    message("n0", 2, ["n1"], 3),
    { ...message("n0", 1, ["n1"], 9), isLost: true },
  ]);
  assert.deepEqual(
    arrows.map(({ from, to, isLost }) => [from.row, to.row, isLost]),
    [[0, 0, false], [0.5, 1, false], [0, 2, true]],
  );
});

Deno.test("path diagram: a fault covers its node's lane until it ends", () => {
  const { faults, events } = layOutPath([
    { at: 1, text: "", fault: 1, nodes: ["n1"], until: 5 },
    { at: 2, text: "", node: "n0" },
    message("n0", 2, ["n1"], 5),
  ]);
  assert.deepEqual(faults, [{ lane: 1, row: -0.5, endRow: 1.5 }]);
  assert.deepEqual(events, [{ lane: 0, row: 1 }]);
});
