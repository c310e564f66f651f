/**
 * Formats the size of a run. It needs the search, which the list of stored runs
 * must not load, so it is separate from `run_summary.ts`.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type FailingRun } from "@glomers/search";
import { sizeOfFailure } from "@glomers/search/explain";

/** Describes the size of a finished run, as in `2 nodes, 3 requests`. */
export function describeSize(finished: FailingRun): string {
  const nodes = counted(finished.run.nodeIds.length, "node");
  return `${nodes}, ${counted(sizeOfFailure(finished).operations, "request")}`;
}
