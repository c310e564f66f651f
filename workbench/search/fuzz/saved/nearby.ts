/**
 * Draws runs that resemble a saved one. An edit to a program shifts its times and
 * its random numbers, so the saved run alone may miss a bug that is still there.
 * Most changes also hide the bug, so each run makes only a few of them.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import {
  type FaultPlan,
  type FaultStep,
  MAX_HOLD,
} from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { withSteps } from "../../shrink/failing_run.ts";
import { type SeedJob } from "../../verdict.ts";
import { type SearchSpace } from "../search_space.ts";

/** The largest factors by which a run changes its durations. */
const SPREADS = [1.02, 1.1, 1.3];
/** The range of the distance by which an edit may have moved a message, in ms. */
const MIN_DRIFT = 10;
const MAX_DRIFT = 300;
/** The number of similar messages that are held back along with a saved one. */
const NEIGHBORS = 2;

/** Draws one run near a saved one. */
class NearbyDraw {
  readonly #spread: number;

  constructor(
    private readonly run: SimulatedRun,
    private readonly space: SearchSpace,
    private readonly random: Random,
  ) {
    this.#spread = random.pick(SPREADS);
  }

  /** Lets the adversary repeat its phases, or sometimes draw new ones. */
  planned(plan: FaultPlan, seed: string): SeedJob {
    const { run, random } = this;
    return {
      run: {
        ...(random.chance(2 / 3) ? this.#reseeded(seed) : run),
        timeLimitSeconds: this.#scaled(
          "timeLimitSeconds",
          random.pick([1, 1.25]),
        ),
      },
      faultPlan: {
        ...plan,
        timeScale: plan.timeScale && plan.timeScale * this.#factor(),
        ...random.chance(1 / 8) && { seed, phases: undefined },
      },
    };
  }

  scripted(seed: string): SeedJob {
    const { random, space } = this;
    const run = {
      ...random.chance(1 / 2) ? this.#reseeded(seed) : this.run,
      ...random.chance(1 / 4) && { keepOps: undefined },
      ...random.chance(1 / 2) &&
        {
          timeLimitSeconds: this.#scaled(
            "timeLimitSeconds",
            random.logUniform(1, 2),
          ),
        },
    };
    const saved = run.faultScript?.steps ?? [];
    const drift = random.logUniform(MIN_DRIFT, MAX_DRIFT);
    const steps = random.chance(2 / 3) ? this.#moved(saved, drift) : saved;
    if (random.chance(1 / 5)) return { run: withSteps(run, steps, "ordinal") };
    const mayDelay = !space.fixed.includes("latencyMs") &&
      run.availability === undefined &&
      (run.recoversWithinSeconds === undefined || run.endsAtRecovery);
    const early = steps.map((step) =>
      "message" in step ? { ...step, at: Math.max(0, step.at - drift) } : step
    );
    return {
      run: withSteps(
        run,
        mayDelay && random.chance(2 / 3) ? widened(early, 2 * drift) : early,
        "time",
      ),
    };
  }

  #factor(): number {
    return this.random.logUniform(1 / this.#spread, this.#spread);
  }

  #scaled(name: "timeLimitSeconds" | "rate", factor: number): number {
    const value = this.run[name];
    return this.space.fixed.includes(name)
      ? value
      : Number((value * factor).toPrecision(3));
  }

  /** Draws other requests. More of them are more likely to expose the damage. */
  #reseeded(seed: string): SimulatedRun {
    const { run, space, random } = this;
    const mayGrow = run.recoversWithinSeconds === undefined &&
      4 * run.rate * run.timeLimitSeconds <= space.maxRequests;
    const rate = this.#scaled("rate", mayGrow && random.chance(1 / 2) ? 2 : 1);
    return { ...run, seed, rate, keepOps: undefined };
  }

  /** Moves groups of consecutive steps by up to `drift` ms, and keeps their order. */
  #moved(steps: readonly FaultStep[], drift: number): FaultStep[] {
    const { random } = this;
    let shift = 0;
    let at = 0;
    return steps.map((step) => {
      if (random.chance(2 / steps.length)) {
        shift = drift * (2 * random.float() - 1);
      }
      at = Math.max(at, step.at + shift);
      if (!("message" in step) || step.by === undefined) return { ...step, at };
      return {
        ...step,
        at,
        by: Math.min(Math.max(MAX_HOLD, step.by), step.by * this.#factor()),
      };
    });
  }
}

/**
 * Also holds back the similar messages that follow each lost or delayed one within
 * `width` ms, because a single extra heartbeat or retry can undo a fault.
 */
function widened(steps: readonly FaultStep[], width: number): FaultStep[] {
  // An anchored step uses its ID only to distinguish its message from the others.
  let unusedId = -1;
  const neighbors: FaultStep[] = [];
  const bounded = steps.map((step): FaultStep => {
    if (step.do !== "drop" && step.do !== "delay" || !step.anchor) return step;
    const { at, by = MAX_HOLD } = step;
    const anchor = { ...step.anchor, until: at + width };
    for (let i = 0; i < NEIGHBORS; i++) {
      neighbors.push({ at, do: "delay", message: unusedId--, by, anchor });
    }
    return { ...step, anchor };
  });
  return [...bounded, ...neighbors];
}

/** Returns the run with a given number among those near the saved runs. */
export function nearbyJob(
  saved: readonly SeedJob[],
  number: number,
  space: SearchSpace,
): SeedJob {
  const { run, faultPlan } = saved[number % saved.length];
  const seed = `${run.seed}/near-${number}`;
  const draw = new NearbyDraw(run, space, new Random(seed).fork("nearby"));
  return faultPlan ? draw.planned(faultPlan, seed) : draw.scripted(seed);
}
