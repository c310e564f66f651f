/**
 * Shrinks an overload. It consists of thousands of similar messages, so removing
 * single operations or faults would take long and explain nothing.
 *
 * @module
 */
import { type SimulatedRun } from "@glomers/cluster/options";
import { stepsOf } from "./failing_run.ts";
import { smallerClusters } from "./setting_passes.ts";
import { type Pass, type Shrinker } from "./shrinker.ts";

/** The shortest time limit and deadline to which a run is cut, in seconds. */
const MIN_SECONDS = 10;

/** Returns a run in which everything happens in half of the time. */
function halved(run: SimulatedRun, minDeadline: number): Partial<SimulatedRun> {
  const { timeLimitSeconds, recoversWithinSeconds: within, faultScript } = run;
  const steps = stepsOf(run).map((step) => ({ ...step, at: step.at / 2 }));
  return {
    timeLimitSeconds: timeLimitSeconds / 2,
    recoversWithinSeconds: within &&
      Math.max(Math.ceil(within / 2), Math.min(within, minDeadline)),
    faultScript: faultScript && { ...faultScript, steps },
  };
}

/**
 * Returns a pass that reduces the length, the nodes and the rate.
 *
 * @param minDeadline the deadline that the node claims, in seconds
 */
export const reduceOverload =
  (minDeadline: number): Pass => async (shrinker: Shrinker) => {
    while (shrinker.run.timeLimitSeconds / 2 >= MIN_SECONDS) {
      const shorter = shrinker.changed(halved(shrinker.run, minDeadline));
      if (!await shrinker.adopt([shorter])) break;
    }
    await shrinker.adopt(smallerClusters(shrinker));
    while (shrinker.run.rate >= 2) {
      const slower = shrinker.changed({ rate: shrinker.run.rate / 2 });
      if (!await shrinker.adopt([slower])) break;
    }
  };
