/**
 * Counts the work of node programs, which unlike their time is the same in every
 * run. Import this module first, and turn off the optimizing compilers, whose
 * code does not count its calls.
 *
 * @module
 */
import { Session } from "node:inspector/promises";

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", {
  callCount: true,
  detailed: true,
});

/**
 * Returns the number of functions and blocks that have run since the last call,
 * apart from those of the tests and the runtime.
 */
export async function takeWork(): Promise<number> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const tests = new URL("../", import.meta.url).href;
  const ranges = result
    .filter(({ url }) => url.startsWith("file:") && !url.startsWith(tests))
    .flatMap(({ functions }) => functions)
    .flatMap(({ ranges }) => ranges);
  return ranges.reduce((sum, { count }) => sum + count, 0);
}
