/**
 * Makes a failure of the fuzzer smaller while the adversary still chooses its
 * faults. Its phases adapt to a smaller run, whereas the times and messages of a
 * script would no longer fit. The adversary's steps then become a script.
 *
 * @module
 */
import { type FaultPlan } from "@glomers/cluster/faults";
import {
  minNodeCount,
  numberedNodeIds,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { type Seeds } from "../seeds.ts";
import {
  type FailingRun,
  showsSameFailure,
  truncate,
} from "../shrink/failing_run.ts";
import { type Verdict } from "../verdict.ts";
import { hasFixedSettings, type SearchSpace } from "./search_space.ts";
import { type FuzzJob } from "./swarm.ts";

/** The numbers of a run's last phases that are tried without the earlier ones. */
const WINDOWS = [0, 1, 2, 3, 4, 6, 8, 12, 16, 24];

/** The time for which a run continues after its phases, in time scales. */
const TAIL = 4;

/** The effort of a search for a smaller run, in runs as long as the current one. */
const MIN_RUNS = 10;
const RUNS_PER_STEP = 1 / 6;
/** The least effort, in messages. It takes a fraction of a second. */
const MIN_MESSAGES = 15_000;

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
  /** @param attempts the largest number of seeds with which a change is tried */
  constructor(
    private readonly space: SearchSpace,
    private readonly seeds: Seeds,
    private readonly attempts: number,
    public smallest: PlannedFailure,
    private readonly onSmaller: (smaller: FailingRun) => void,
  ) {}

  async shrink(): Promise<void> {
    await this.#truncate();
    while (await this.#keepLastPhases()) await this.#truncate();
    const { nodeIds, concurrency } = this.smallest.run;
    const clientsPerNode = concurrency / nodeIds.length;
    await this.#reseed(
      [1, 2, 3].filter((n) =>
        minNodeCount(this.smallest.run) <= n && n < nodeIds.length
      ).map((n) =>
        this.#changed({
          nodeIds: numberedNodeIds(n),
          concurrency: Number.isInteger(clientsPerNode)
            ? n * clientsPerNode
            : concurrency,
        })
      ),
      nodeIds.length > 3 ? 1 / 2 : 1 / 8,
    );
    const orderly = {
      latencyDist: "constant",
      pLoss: 0,
      pDuplicate: 0,
      clockSkewMs: 0,
    };
    await this.#reseed([this.#changed({ ...orderly, nemesis: [] })], 1 / 8);
  }

  #changed(run: Partial<SimulatedRun>, plan: Partial<FaultPlan> = {}): FuzzJob {
    const { smallest } = this;
    return {
      run: { ...smallest.run, ...run },
      faultPlan: { ...smallest.faultPlan, ...plan },
    };
  }

  /**
   * Adopts the first job that fails in the same way, if there is one.
   *
   * @param messages the number of messages after which no more jobs are tried
   */
  async #adoptFirst(
    jobs: readonly FuzzJob[],
    messages: number = Infinity,
  ): Promise<boolean> {
    const allowed = jobs.filter(({ run }) => hasFixedSettings(this.space, run));
    for await (const [job, verdict] of this.seeds.all(allowed)) {
      if (showsSameFailure(this.smallest.verdict, verdict)) {
        this.smallest = { ...job, verdict };
        this.onSmaller({ run: withScript(this.smallest), verdict });
        return true;
      }
      messages -= verdict.messages;
      if (messages <= 0) break;
    }
    return false;
  }

  /**
   * Tries the jobs with one seed after another, because a change alters the rest
   * of the run. The effort grows with the messages and steps of the run, like
   * the effort that a smaller one would save.
   *
   * @param effort the share of that effort to make
   */
  #reseed(jobs: readonly FuzzJob[], effort: number = 1): Promise<boolean> {
    const { run: { seed }, verdict } = this.smallest;
    const runs = MIN_RUNS +
      RUNS_PER_STEP * (verdict.adversary?.steps.length ?? 0);
    const seeds = Array.from(
      { length: this.attempts },
      (_, i) => i === 0 ? seed : `${seed.replace(/\.\d+$/, "")}.${i}`,
    );
    return this.#adoptFirst(
      seeds.flatMap((seed) =>
        jobs.map((job) => ({ ...job, run: { ...job.run, seed } }))
      ),
      Math.max(MIN_MESSAGES, effort * runs * verdict.messages),
    );
  }

  #truncate(): Promise<void> {
    return truncate(
      this.smallest.run,
      (run) => this.#adoptFirst([this.#changed(run)]),
    );
  }

  /** Removes the phases that precede the ones that do the damage. */
  #keepLastPhases(): Promise<boolean> {
    const { run, verdict, faultPlan: { phases, timeScale = 0 } } =
      this.smallest;
    const starts = verdict.adversary?.phaseStarts ?? [];
    const numbers = starts.map((_, index) => phases?.[index] ?? index);
    const jobs = WINDOWS.filter((size) => 2 * size < numbers.length).map(
      (size) => {
        const first = numbers.length - size;
        const length = 1000 * run.timeLimitSeconds -
          (starts[first] ?? 1000 * run.timeLimitSeconds);
        const seconds = Number(
          ((length + TAIL * timeScale) / 1000).toPrecision(2),
        );
        const isFixed = this.space.fixed.includes("timeLimitSeconds");
        return this.#changed(
          isFixed
            ? {}
            : { timeLimitSeconds: Math.min(seconds, run.timeLimitSeconds) },
          { phases: numbers.slice(first) },
        );
      },
    );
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
): Promise<FailingRun & { readonly planned: FuzzJob }> {
  const attempts = Math.ceil(runs * ATTEMPT_SHARE);
  const shrinker = new PlanShrinker(space, seeds, attempts, {
    ...job,
    verdict,
  }, onSmaller);
  await shrinker.shrink();
  const { smallest: planned } = shrinker;
  return { run: withScript(planned), verdict: planned.verdict, planned };
}
