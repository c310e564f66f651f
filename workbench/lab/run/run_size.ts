/**
 * Formats the size of a run.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type FailingRun } from "@glomers/search";

/**
 * Describes the size of a finished run, as in `2 nodes, 3 requests`. The final
 * reads count as requests, because the path and the playback show them.
 */
export function describeSize({ run, verdict }: FailingRun): string {
  const nodes = counted(run.nodeIds.length, "node");
  return `${nodes}, ${counted(verdict.operations, "request")}`;
}
