/**
 * Searches for one planted bug with several seeds, and prints the median time
 * and a failing job as JSON. It runs in a copy of the project, because some bugs
 * are in the library that the simulator itself uses.
 *
 * The arguments are the name of the target and the limit in CPU seconds.
 *
 * @module
 */
import process from "node:process";
import { searchSpaceOfTarget, type TargetName } from "../../tools/targets.ts";
import { fuzz, isFailure } from "@glomers/search/fuzz";
import { SeedWorker } from "@glomers/search/worker";
import { type SeedJob, type Verdict } from "@glomers/search";
import { medianTime } from "./median_time.ts";

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const worker = new SeedWorker();

async function run(job: SeedJob): Promise<Verdict> {
  const verdict = await worker.perform(job);
  if ("unusable" in verdict) throw new Error(verdict.unusable);
  return verdict;
}

// As in `simulate`, a mutant's unhandled rejection does not end the process.
addEventListener("unhandledrejection", (event) => event.preventDefault());

const [target, limit] = Deno.args;
const project = `${import.meta.dirname}/../../..`;
let failing: SeedJob | undefined;
const seconds = await medianTime(Number(limit), async (seed, cutoff) => {
  const space = searchSpaceOfTarget(target as TargetName, project, seed);
  const start = cpuSeconds();
  const mayStart = () => cpuSeconds() - start < cutoff;
  // A pool size of 0 makes the runs strictly sequential, as one thread requires.
  for await (
    const { job, verdict } of fuzz(space, { size: 0, run }, mayStart)
  ) {
    if (!isFailure(verdict)) continue;
    failing ??= job;
    return cpuSeconds() - start;
  }
  return Infinity;
});
console.log(
  JSON.stringify(seconds < Infinity ? { seconds, job: failing } : {}),
);
