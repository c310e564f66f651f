/**
 * Shrinks a failing run to a smaller run that fails with the same anomaly. It
 * first reduces the duration, the load, the number of nodes and the kinds of
 * fault. It then removes individual faults, steps and operations.
 *
 * Changing a setting changes all later random choices, so the original seed may
 * no longer fail. Each reduced setting is therefore tried with several seeds.
 *
 * @module
 */
import {
  minNodeCount,
  numberedNodeIds,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { nodesOf } from "@glomers/cluster/faults";
import { type Seeds } from "../seeds.ts";
import { type Verdict } from "../verdict.ts";
import {
  endingAfterFinding,
  type FailingRun,
  showsSameFailure,
} from "./failing_run.ts";
import { sweep } from "./sweep.ts";

const DEFAULT_ATTEMPTS = 24;

/** The number of operations above which a few replays may spend the budget. */
const LONG_RUN = 1000;

type Change = Partial<SimulatedRun>;

/** The reason why a run with an unknown verdict is left as it is. */
export const UNKNOWN_IS_NOT_SHRUNK: string =
  "This run was not shrunk, because its verdict is unknown. A small enough " +
  "run has that verdict with any program, so shrinking would remove the cause.";

/** Makes an invalid run smaller, and leaves any other run unchanged. */
export class Shrinker {
  /** The number of runs so far. */
  runs = 0;
  readonly kept: { ops: number; faults: number };
  readonly #original: Verdict;
  readonly #seed: string;

  constructor(
    private readonly seeds: Seeds,
    public smallest: FailingRun,
    /** Called whenever a smaller failing run is found. */
    private readonly found: (smaller: FailingRun) => void = () => {},
    /** The number of seeds with which each reduced setting is tried. */
    private readonly attempts: number = DEFAULT_ATTEMPTS,
  ) {
    const { run, verdict } = smallest;
    this.#seed = run.seed;
    this.#original = verdict;
    this.kept = { ops: verdict.mainOperations, faults: verdict.faults };
  }

  /** Reduces the settings, and then removes single steps and operations. */
  async shrink(): Promise<void> {
    if (this.smallest.verdict.valid !== false) return;
    await this.shrinkSettings();
    await this.#shrinkSteps();
    await this.#shrinkNumbers("keepOps", "ops");
    await this.#shrinkNumbers("keepFaults", "faults");
    // The reductions above may have made more steps and operations unnecessary.
    await this.#shrinkSteps();
    await this.#shrinkNumbers("keepOps", "ops");
  }

  /** Reduces only the parts of an invalid run that an `Isolator` cannot. */
  async shrinkSettings(): Promise<void> {
    if (this.smallest.verdict.mainOperations > LONG_RUN) {
      const shorter = endingAfterFinding(this.smallest);
      if (shorter) await this.#take([shorter]);
    }
    const { run, verdict: { mainOperations } } = this.smallest;
    if (run.faultScript) {
      await this.#take(
        [{ faultScript: undefined }],
        (verdict) => verdict.mainOperations <= mainOperations,
      );
    }
    // The steps of a large cluster may all be necessary, unlike its nodes. The
    // seed stays, because another one could fail through a longer fault.
    if (this.smallest.run.faultScript) {
      await this.#take(this.#smallerClusters());
    }
    // The IDs of messages change when the settings change.
    const steps = this.smallest.run.faultScript?.steps ?? [];
    if (!steps.some((step) => "message" in step)) {
      await this.#tryOtherSettings(this.smallest.run);
    }
    this.kept.ops = this.smallest.verdict.mainOperations;
    this.kept.faults = this.smallest.verdict.faults;
    await this.#shrinkNumbers("keepFaults", "faults");
  }

  /**
   * Makes the first candidate that still fails the new smallest run.
   *
   * @returns the candidate's index, or undefined if no candidate fails
   */
  async #take(
    candidates: readonly Change[],
    isSmall: (verdict: Verdict) => boolean = () => true,
  ): Promise<number | undefined> {
    const jobs = candidates.map((change, at) => ({
      at,
      run: { ...this.smallest.run, ...change },
    }));
    for await (const [{ at, run }, verdict] of this.seeds.all(jobs)) {
      this.runs++;
      if (!showsSameFailure(this.#original, verdict) || !isSmall(verdict)) {
        continue;
      }
      this.smallest = { run, verdict };
      this.found(this.smallest);
      return at;
    }
    return undefined;
  }

  /**
   * Like `#take`, but tries several seeds per candidate. It rejects a seed that
   * produces more operations or faults than the current run.
   */
  async #takeWithSeeds(candidates: readonly Change[]): Promise<boolean> {
    const seeds = Array.from(
      { length: this.attempts },
      (_, i) => i === 0 ? this.#seed : `${this.#seed}.${i}`,
    );
    const { mainOperations, faults } = this.smallest.verdict;
    const taken = await this.#take(
      candidates.flatMap((change) =>
        seeds.map((seed) => ({ ...change, seed }))
      ),
      (verdict) =>
        verdict.mainOperations <= mainOperations && verdict.faults <= faults,
    );
    return taken !== undefined;
  }

  async #tryOtherSettings(run: SimulatedRun): Promise<void> {
    const tryChange = (change: Change) => this.#takeWithSeeds([change]);
    if (run.pDuplicate > 0) await tryChange({ pDuplicate: 0 });
    if (run.pLoss > 0) await tryChange({ pLoss: 0 });
    if (run.pCrash !== undefined) await tryChange({ pCrash: undefined });
    if (run.clockSkewMs > 0) await tryChange({ clockSkewMs: 0 });
    if (run.latencyDist !== "constant") {
      await tryChange({ latencyDist: "constant" });
    }
    for (const fault of run.nemesis) {
      const { nemesis } = this.smallest.run;
      await tryChange({ nemesis: nemesis.filter((other) => other !== fault) });
    }
    if (run.latencyMs > 0) await tryChange({ latencyMs: 0 });

    await this.#takeWithSeeds(this.#smallerClusters());
    // Reduce the number of clients, then the duration, then the request rate.
    // A node without a client has no final read, so no program could pass.
    const { nodeIds, concurrency } = this.smallest.run;
    await this.#takeWithSeeds(
      [1, 2, 3, 4, 6].filter((n) => nodeIds.length <= n && n < concurrency)
        .map((n) => ({ concurrency: n })),
    );
    for (let time = run.timeLimitSeconds / 2; time >= 0.25; time /= 2) {
      if (!await tryChange({ timeLimitSeconds: time })) break;
    }
    for (let rate = run.rate / 2; rate >= 0.5; rate /= 2) {
      if (!await tryChange({ rate })) break;
    }
  }

  /** Lists clusters with fewer nodes, without the steps of the others. */
  #smallerClusters(): Change[] {
    const { nodeIds, concurrency, faultScript: script } = this.smallest.run;
    const clientsPerNode = concurrency / nodeIds.length;
    return [1, 2, 3, 4, 5, 7, 10, 15, 20].filter((n) =>
      minNodeCount(this.smallest.run) <= n && n < nodeIds.length
    )
      .map(numberedNodeIds).map((kept) => ({
        nodeIds: kept,
        concurrency: Number.isInteger(clientsPerNode)
          ? kept.length * clientsPerNode
          : concurrency,
        faultScript: script && {
          ...script,
          steps: script.steps.filter((step) =>
            nodesOf(step).every((node) => kept.includes(node))
          ),
        },
      }));
  }

  async #shrinkNumbers(
    key: "keepOps" | "keepFaults",
    counter: "ops" | "faults",
  ): Promise<void> {
    const numbers = this.smallest.run[key] ??
      Array.from({ length: this.kept[counter] }, (_, i) => i);
    const kept = await this.#shrinkList(numbers, (kept) => ({ [key]: kept }));
    this.kept[counter] = kept.length;
  }

  /** Removes unnecessary steps from the fault script. */
  async #shrinkSteps(): Promise<void> {
    const { faultScript: script } = this.smallest.run;
    if (script === undefined) return;
    await this.#shrinkList(script.steps, (steps) => ({
      faultScript: steps.length === 0 ? undefined : { ...script, steps },
    }));
  }

  /** Removes as many items from a list as possible, and returns the others. */
  async #shrinkList<T>(
    items: readonly T[],
    changeTo: (kept: readonly T[]) => Change,
  ): Promise<readonly T[]> {
    let kept = items;
    await sweep({
      items: () => kept,
      adoptFirst: async (lists) => {
        const candidates = [...lists];
        const taken = await this.#take(candidates.map(changeTo));
        if (taken !== undefined) kept = candidates[taken];
        return taken;
      },
    });
    return kept;
  }
}
