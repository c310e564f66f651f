/**
 * Translates the evidence of a finding into the numbers of `--keep-ops`.
 *
 * @module
 */
import { type Finding, operationsIn } from "@glomers/checkers/findings";
import { type RunRecord } from "./lifecycle.ts";

/** Returns the numbers of the main operations that a finding cites. */
export function citedOperations(
  finding: Finding,
  { history, operationStarts }: RunRecord,
): number[] {
  // A skipped operation has the same start as the next one.
  return operationsIn(history, finding.operations)
    .map(({ invoke }) => operationStarts.lastIndexOf(invoke.index))
    .filter((number) => number >= 0);
}
