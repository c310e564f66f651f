import { findingOf } from "@glomers/test-support/runs";
import assert from "node:assert/strict";
import { rowsOf } from "../../tables/rows.ts";
import { compose } from "@glomers/analysis/diagnose";
import { type OpType } from "@glomers/checkers/history";

const ms = 1e6;

/**
 * A run with one successful, one failed, one indeterminate and one incomplete
 * operation.
 */
const run = compose({
  workload: "broadcast",
  valid: false,
  notes: [],
  figures: [],
  settings: [],
  end: 100,
  nodes: ["n2", "n10"],
  findings: [findingOf({ operations: [2] })],
  history: ([
    [0, 0, "invoke", "read", "n10"],
    [9, 0, "ok", "read", "n10"],
    [10, 1, "invoke", "add", "n2"],
    [11, 1, "fail", "add", "n2"],
    [20, 2, "invoke", "add", "n2"],
    [50, 2, "info", "add", "n2"],
    [60, 3, "invoke", "read", "n10"],
  ] satisfies [number, number, OpType, string, string][]).map((
    [time, process, type, f, node],
    index,
  ) => ({ index, time: time * ms, process, type, f, node, value: null })),
});

const fullView = { start: 0, end: 100 };

Deno.test("rows: filters select all, visible or unsuccessful operations, or those in findings", () => {
  assert.deepEqual(rowsOf(run, "all", fullView, "start", false), [0, 1, 2, 3]);
  const view = { start: 30, end: 55 };
  assert.deepEqual(rowsOf(run, "in sight", view, "start", false), [2]);
  assert.deepEqual(rowsOf(run, "not ok", fullView, "start", false), [1, 2, 3]);
  assert.deepEqual(rowsOf(run, "named", fullView, "start", false), [1]);
});

Deno.test("rows: an incomplete operation sorts as the slowest", () => {
  assert.deepEqual(rowsOf(run, "all", fullView, "latency", true), [3, 2, 0, 1]);
});

Deno.test("rows: node names sort numerically, and ties sort by start time", () => {
  assert.deepEqual(rowsOf(run, "all", fullView, "node", false), [1, 2, 0, 3]);
  assert.deepEqual(rowsOf(run, "all", fullView, "node", true), [0, 3, 1, 2]);
});
