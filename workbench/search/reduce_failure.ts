/**
 * Shrinks and explains a failure within one budget. `fuzz`, `simulate --shrink`,
 * the stages and the lab all use this procedure, so it must work in a browser.
 *
 * @module
 */
import { type Explanation } from "@glomers/analysis/explanation";
import { type FaultPlan } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { explainFailure } from "./explanation/explain_failure.ts";
import { compareWithExt4 } from "./explanation/gentler_file_system.ts";
import { minimize, withScript } from "./fuzz/minimize.ts";
import { hasFixedSettings, type SearchSpace } from "./fuzz/search_space.ts";
import { type FuzzJob } from "./fuzz/swarm.ts";
import { type Seeds } from "./seeds.ts";
import { ShrinkBudget } from "./shrink/budget.ts";
import { hasRandomNetwork } from "./shrink/explicit_steps.ts";
import { type FailingRun, showsSameFailure } from "./shrink/failing_run.ts";
import { Isolator, operationsOf, runOne } from "./shrink/isolator.ts";
import { Shrinker } from "./shrink/shrinker.ts";
import { type StopReason } from "./shrink/stop_reason.ts";

/** The default budget, in runs. */
export const SHRINK_RUNS = 4000;
/** The same budget for executables, which run much more slowly. */
export const TRACED_SHRINK_RUNS = 200;

/** The shares of the budget after which the first two stages end. */
const SETTINGS_SHARE = 0.4;
const SHRINKING_SHARE = 0.9;

/** The share of the budget that one setting may spend on different seeds. */
const ATTEMPT_SHARE = 1 / 100;

/** The number of delays above which most only preserve the timing of a run. */
const MAX_DELAYS = 12;

/** A failure as a search found it. */
export interface FoundFailure extends FailingRun {
  /** The origin of the run, if the fuzzer chose it. */
  readonly fuzzed?: {
    readonly space: SearchSpace;
    /** The adversary's plan, unless the run follows a script. */
    readonly faultPlan?: FaultPlan;
  };
}

export interface ReduceOptions {
  /** The largest number of runs. @default {@linkcode SHRINK_RUNS} */
  readonly runs?: number;
  /** The number of runs that each node counts as, if the program is slow. */
  readonly nodeCost?: number;
  /** The longest time, in seconds. @default Infinity */
  readonly seconds?: number;
  /** Ends the work early. The result is then the best run so far. */
  readonly signal?: AbortSignal;
  /**
   * The runner that records the best run for its explanation if the work was
   * cut off, because the other runner may then be busy or closed.
   *
   * @default there is then no explanation
   */
  readonly spare?: Seeds;
  /** Called with each smaller failing run, which can be replayed as it is. */
  readonly onSmaller?: (smaller: FailingRun) => void;
}

/** The smallest failing run that was found, with an ordinary fault script. */
export interface ReducedFailure extends FailingRun {
  /** The number of runs that were tried. */
  readonly runs: number;
  /** The reason why shrinking ended, unless it finished. */
  readonly stoppedBy?: StopReason;
  /** The explanation, unless the failure does not repeat or is too long. */
  readonly explanation?: Explanation;
  /** The smallest failing run whose faults the adversary still chose. */
  readonly planned?: FuzzJob;
}

/** The parts of a run that shrinking removes. */
export interface FailureSize {
  /** The number of operations, without the final reads. */
  readonly operations: number;
  /** The number of faults of the nemeses. */
  readonly faults: number;
  /** The number of steps in the fault script. */
  readonly steps: number;
}

export function sizeOfFailure(failure: FailingRun): FailureSize {
  const { run, verdict } = failure;
  return {
    operations: operationsOf(failure).length,
    faults: run.keepFaults?.length ?? verdict.faults,
    steps: run.faultScript?.steps.length ?? 0,
  };
}

/** Returns a failure in a form that replays without the fuzzer. */
export function replayable({ run, verdict, fuzzed }: FoundFailure): FailingRun {
  return {
    run: fuzzed?.faultPlan ? withScript({ run, verdict }) : run,
    verdict,
  };
}

/** Checks whether {@linkcode reduceFailure} would try any run. */
export function isReducible(
  { verdict }: FailingRun,
  { runs, seconds }: ReduceOptions,
): boolean {
  // An aborted run would exceed its limit again.
  return verdict.valid === false && !verdict.isAborted && runs !== 0 &&
    seconds !== 0;
}

export async function reduceFailure(
  found: FoundFailure,
  seeds: Seeds,
  options: ReduceOptions = {},
): Promise<ReducedFailure> {
  if (!isReducible(found, options)) return { ...replayable(found), runs: 0 };
  const {
    runs = found.run.isExecutable ? TRACED_SHRINK_RUNS : SHRINK_RUNS,
    seconds = Infinity,
    nodeCost,
    signal,
    spare,
    onSmaller,
  } = options;
  const share = (parent: Seeds, fraction: number) =>
    new ShrinkBudget(
      parent,
      fraction * runs,
      fraction * seconds,
      signal,
      nodeCost,
    );
  const total = share(seeds, 1);
  const shrinking = share(total, SHRINKING_SHARE);

  const { planned, ...small } = await shrinkSettings(
    found,
    share(shrinking, SETTINGS_SHARE),
    runs,
    onSmaller,
  );
  // Isolation needs the report on the script, which only a replay has.
  const verdict = await runOne(shrinking, { run: small.run }) ?? small.verdict;
  if (!showsSameFailure(found.verdict, verdict)) {
    return { ...small, runs: total.runs, stoppedBy: "replay" };
  }
  const isAllowed = (run: SimulatedRun) =>
    found.fuzzed === undefined || isWithin(found.fuzzed.space, run);
  const smallest = await new Isolator(
    shrinking,
    { ...small, verdict },
    isAllowed,
    onSmaller,
  ).isolate();

  const delays = smallest.run.faultScript?.steps
    .filter((step) => step.do === "delay") ?? [];
  const stoppedBy = shrinking.stoppedBy ??
    (delays.length > MAX_DELAYS ? "timing" : undefined);
  const isMinimal = stoppedBy === undefined && !hasRandomNetwork(smallest.run);
  // The recording is exempt from the number of runs, but not from the signal.
  const recorder = new ShrinkBudget(seeds, Infinity, Infinity, signal);
  const explained = await explainFailure(smallest, total, {
    isMinimal,
    record: async (job) =>
      (stoppedBy === "time" ? undefined : await runOne(recorder, job)) ??
        (spare && await runOne(spare, job)),
  });
  const comparer = stoppedBy === "time"
    ? spare && new ShrinkBudget(spare, Infinity, Infinity, signal)
    : recorder;
  const explanation = explained.explanation && {
    ...explained.explanation,
    onExt4: comparer && await compareWithExt4(explained, comparer),
  };
  return { ...explained, explanation, planned, runs: total.runs, stoppedBy };
}

/** Looks for the same failure with fewer nodes, less time and fewer faults. */
async function shrinkSettings(
  { run, verdict, fuzzed }: FoundFailure,
  seeds: Seeds,
  runs: number,
  onSmaller: ReduceOptions["onSmaller"],
): Promise<FailingRun & Pick<ReducedFailure, "planned">> {
  if (fuzzed !== undefined) {
    const { space, faultPlan } = fuzzed;
    if (faultPlan === undefined) return { run, verdict };
    return await minimize(
      space,
      { run, faultPlan },
      verdict,
      seeds,
      runs / 2,
      onSmaller,
    );
  }
  const attempts = Math.ceil(runs * ATTEMPT_SHARE);
  const shrinker = new Shrinker(seeds, { run, verdict }, onSmaller, attempts);
  await shrinker.shrinkSettings();
  return shrinker.smallest;
}

/** Checks that shrinking has kept the fixed settings and added no unclaimed partition. */
function isWithin(space: SearchSpace, run: SimulatedRun): boolean {
  const hasCut = run.faultScript?.steps.some((step) => step.do === "cut");
  return hasFixedSettings(space, run) &&
    (!hasCut || space.base.nemesis.includes("partition"));
}
