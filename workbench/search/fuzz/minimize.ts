/**
 * Makes a failure of the fuzzer smaller while the adversary still chooses its
 * faults. Its phases adapt to a smaller run, whereas the times and messages of a
 * script would no longer fit. The adversary's steps then become a script.
 *
 * @module
 */
import { type FaultPlan } from "@glomers/cluster/faults";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { type Seeds } from "../seeds.ts";
import {
  type FailingRun,
  shorterRuns,
  showsSameFailure,
} from "../shrink/failing_run.ts";
import { type Verdict } from "../verdict.ts";
import { hasFixedSettings, type SearchSpace } from "./search_space.ts";
import { type FuzzJob } from "./swarm.ts";

/** The numbers of a run's last phases that are tried without the earlier ones. */
const WINDOWS = [0, 1, 2, 3, 4, 6, 8, 12, 16, 24];

/** The time for which a run continues after its phases, in time scales. */
const TAIL = 4;

/**
 * Returns a run whose fault script has the steps that the adversary injected.
 */
export function withScript({ run, verdict }: FailingRun): SimulatedRun {
  return {
    ...run,
    faultScript: { file: "", steps: verdict.adversary?.steps ?? [] },
  };
}

/** A failing run with the plan of its faults. */
interface PlannedFailure extends FailingRun, FuzzJob {}

/** Looks for the same failure in smaller runs. */
class PlanShrinker {
  /** @param attempts the number of seeds with which each change is tried */
  constructor(
    private readonly space: SearchSpace,
    private readonly seeds: Seeds,
    private readonly attempts: number,
    public smallest: PlannedFailure,
    private readonly onSmaller: (smaller: FailingRun) => void,
  ) {}

  async shrink(): Promise<void> {
    await this.#truncate();
    await this.#keepLastPhases();
    const { nodeIds, concurrency } = this.smallest.run;
    const clientsPerNode = concurrency / nodeIds.length;
    await this.#reseed(
      [1, 2, 3].filter((n) => n < nodeIds.length).map((n) =>
        this.#changed({
          nodeIds: numberedNodeIds(n),
          concurrency: Number.isInteger(clientsPerNode)
            ? n * clientsPerNode
            : concurrency,
        })
      ),
    );
    const orderly = {
      latencyDist: "constant",
      pLoss: 0,
      pDuplicate: 0,
      clockSkew: 0,
    };
    await this.#reseed([this.#changed({ ...orderly, nemesis: [] })]);
    for (const kind of this.smallest.faultPlan.kinds) {
      const { disabled = [] } = this.smallest.faultPlan;
      await this.#reseed(
        [this.#changed({}, { disabled: [...disabled, kind] })],
        1 / 4,
      );
    }
    await this.#truncate();
    await this.#keepLastPhases();
  }

  #changed(run: Partial<SimulatedRun>, plan: Partial<FaultPlan> = {}): FuzzJob {
    const { smallest } = this;
    return {
      run: { ...smallest.run, ...run },
      faultPlan: { ...smallest.faultPlan, ...plan },
    };
  }

  async #adoptFirst(jobs: readonly FuzzJob[]): Promise<void> {
    const allowed = jobs.filter(({ run }) => hasFixedSettings(this.space, run));
    for await (const [job, verdict] of this.seeds.all(allowed)) {
      if (!showsSameFailure(this.smallest.verdict, verdict)) continue;
      this.smallest = { ...job, verdict };
      this.onSmaller({ run: withScript(this.smallest), verdict });
      return;
    }
  }

  /**
   * Tries each job with several seeds, because a change alters the rest of the
   * run.
   *
   * @param effort the share of the attempts to make
   */
  #reseed(jobs: readonly FuzzJob[], effort: number = 1): Promise<void> {
    const { seed } = this.smallest.run;
    const seeds = Array.from(
      { length: Math.ceil(effort * this.attempts) },
      (_, i) => i === 0 ? seed : `${seed.replace(/\.\d+$/, "")}.${i}`,
    );
    return this.#adoptFirst(
      jobs.flatMap((job) =>
        seeds.map((seed) => ({ ...job, run: { ...job.run, seed } }))
      ),
    );
  }

  #truncate(): Promise<void> {
    return this.#adoptFirst(
      shorterRuns(this.smallest.run).map((run) => this.#changed(run)),
    );
  }

  /** Removes the phases that precede the ones that do the damage. */
  #keepLastPhases(): Promise<void> {
    const { run, verdict, faultPlan: { phases, timeScale = 0 } } =
      this.smallest;
    const starts = verdict.adversary?.phaseStarts ?? [];
    const numbers = starts.map((_, index) => phases?.[index] ?? index);
    const jobs = WINDOWS.filter((size) => size < numbers.length).map((size) => {
      const first = numbers.length - size;
      const length = 1000 * run.timeLimit -
        (starts[first] ?? 1000 * run.timeLimit);
      const seconds = Number(
        ((length + TAIL * timeScale) / 1000).toPrecision(2),
      );
      const isFixed = this.space.fixed.includes("timeLimit");
      return this.#changed(
        isFixed ? {} : { timeLimit: Math.min(seconds, run.timeLimit) },
        { phases: numbers.slice(first) },
      );
    });
    return this.#reseed(jobs);
  }
}

/** The share of a budget that one change may spend on different seeds. */
const ATTEMPT_SHARE = 1 / 50;

/**
 * Shrinks a failure without changing the settings that the user has fixed, and
 * returns a run with an ordinary fault script.
 *
 * @param runs the number of runs that `seeds` permits
 */
export async function minimize(
  space: SearchSpace,
  job: FuzzJob,
  verdict: Verdict,
  seeds: Seeds,
  runs: number,
  onSmaller: (smaller: FailingRun) => void = () => {},
): Promise<FailingRun> {
  const attempts = Math.ceil(runs * ATTEMPT_SHARE);
  const shrinker = new PlanShrinker(space, seeds, attempts, {
    ...job,
    verdict,
  }, onSmaller);
  await shrinker.shrink();
  const { smallest } = shrinker;
  return { run: withScript(smallest), verdict: smallest.verdict };
}
