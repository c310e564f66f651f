/**
 * The runs in which `fuzz` checks `--failover-within`. The adversary's faults may
 * leave no majority that can serve clients, so these runs have none of them.
 *
 * @module
 */
import { type SeedJob } from "../verdict.ts";
import { type SearchSpace } from "./search_space.ts";
import { measuringJob } from "./swarm.ts";
import { RECONNECTION, WARM_UP, withWorstCase } from "./worst_case.ts";

/** The seconds after the limit in which two successive requests can time out. */
const EVIDENCE = 11;

/** Returns a run that isolates each node in turn, if the search permits one. */
export function failoverJob(
  space: SearchSpace,
  seed: string,
): SeedJob | undefined {
  const { failoverWithinSeconds, nemesis } = space.base;
  if (failoverWithinSeconds === undefined || !nemesis.includes("partition")) {
    return undefined;
  }
  const { run } = measuringJob(space, seed);
  const turns = run.nodeIds.length;
  const shortestTurn = failoverWithinSeconds + RECONNECTION / 1000;
  const timeLimitSeconds = space.fixed.includes("timeLimitSeconds")
    ? run.timeLimitSeconds - WARM_UP / 1000
    : turns * (shortestTurn + EVIDENCE);
  if (timeLimitSeconds <= turns * shortestTurn) return undefined;
  return {
    run: withWorstCase({
      ...run,
      nemesis: ["partition"],
      timeLimitSeconds,
      failoverWithinSeconds,
    }),
  };
}
