/**
 * The corpus: named runs and histories with deterministic results.
 *
 * @module
 */
import { type HistoryCase } from "./history_case.ts";
import { formatCases, modelCases, transactionCases } from "./generated.ts";
import { handwrittenCases } from "./handwritten.ts";
import { type RunCase } from "@glomers/test-support/runs";
import { brokenNodeCases, lessonCases } from "./runs.ts";

export { type CheckedHistory } from "./history_case.ts";
export { type CompletedRun } from "@glomers/test-support/runs";

/** A case is named `GROUP/NAME`, and each group has one file in `data/`. */
export type Case = RunCase | HistoryCase;

const runCases: readonly RunCase[] = [
  ...brokenNodeCases,
  ...lessonCases,
];

export const historyCases: readonly HistoryCase[] = [
  ...modelCases,
  ...formatCases,
  ...transactionCases,
  ...handwrittenCases,
];

export const cases: readonly Case[] = [...runCases, ...historyCases];
