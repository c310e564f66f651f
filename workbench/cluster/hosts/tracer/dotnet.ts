/**
 * Adapts a node's clock to .NET. That runtime calibrates itself by doubling the
 * length of a loop until the loop takes more than a microsecond. Only the clock
 * reads take virtual time, so at their usual cost the calibration never ends.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { MICROSECOND, type VirtualClock } from "./clock.ts";
import { type Thread } from "./thread.ts";

const READ_COST = 1.2 * MICROSECOND;

/** Makes clock reads slower if a thread's process has loaded .NET. */
export function adaptClockToDotnet(thread: Thread, clock: VirtualClock): void {
  if (thread !== thread.process.threads[0]) return;
  const mappings = readFileSync(`/proc/${thread.tid}/maps`, "utf8");
  if (mappings.includes("/libcoreclr.so")) clock.setReadCost(READ_COST);
}
