/**
 * Searches for one planted bug with each strategy, and prints the first failure
 * of each as JSON. It runs in a copy of the project, because some bugs are
 * in the library that the simulator itself uses.
 *
 * The arguments are the name of the target and the seed.
 *
 * @module
 */
import process from "node:process";
import { searchSpaceOfTarget, type TargetName } from "../../tools/targets.ts";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { Fuzzer, isFailure, type SearchSpace } from "@glomers/search/fuzz";
import { perform } from "@glomers/search/worker";
import { type SeedJob, type Verdict } from "@glomers/search";
import { CPU_LIMITS, type Found, type Method, METHODS } from "./methods.ts";

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

async function run(job: SeedJob): Promise<Verdict> {
  const verdict = await perform(job);
  if ("unusable" in verdict) throw new Error(verdict.unusable);
  return verdict;
}

/** Returns a run with all claimed faults, and the settings of the soak test. */
function fixedRun({ base }: SearchSpace, number: number): SimulatedRun {
  return {
    ...base,
    seed: `${base.seed}/${number}`,
    nodeIds: numberedNodeIds(5),
    concurrency: 10,
    rate: 50,
    timeLimit: 20,
    latency: 20,
    latencyDist: "exponential",
    nemesisInterval: 4,
    pCrash: base.disk ? 0.5 : undefined,
  };
}

async function* resultsOf(
  space: SearchSpace,
  method: Method,
  mayStart: () => boolean,
): AsyncGenerator<{ job: SeedJob; verdict: Verdict }> {
  if (method === "fixed") {
    for (let number = 1; mayStart(); number++) {
      const job = { run: fixedRun(space, number) };
      yield { job, verdict: await run(job) };
    }
    return;
  }
  // A pool size of 0 makes the runs strictly sequential, as one thread
  // requires.
  yield* new Fuzzer(space, method).run({ size: 0, run }, mayStart);
}

async function search(
  space: SearchSpace,
  method: Method,
  limit: number,
): Promise<Found | undefined> {
  const start = cpuSeconds();
  const mayStart = () => cpuSeconds() - start < limit;
  for await (const { job, verdict } of resultsOf(space, method, mayStart)) {
    if (isFailure(verdict)) return { seconds: cpuSeconds() - start, job };
  }
  return undefined;
}

/** The CPU time of the warm-up with each method, in seconds. */
const WARM_UP = 0.2;

// As in `simulate`, a mutant's unhandled rejection does not end the process.
addEventListener("unhandledrejection", (event) => event.preventDefault());

const [target, seed] = Deno.args;
const project = `${import.meta.dirname}/../../..`;
const spaceOf = (seed: string) =>
  searchSpaceOfTarget(target as TargetName, project, seed);

// Without a warm-up, the first method would pay for compiling the simulator.
for (const method of ["fixed", "guided"] as const) {
  const start = cpuSeconds();
  for (let round = 0; cpuSeconds() - start < WARM_UP; round++) {
    await search(spaceOf(`warm-up/${round}`), method, WARM_UP);
  }
}
const found: Partial<Record<Method, Found>> = {};
for (const method of METHODS) {
  found[method] = await search(spaceOf(seed), method, CPU_LIMITS[method]);
}
console.log(JSON.stringify(found));
