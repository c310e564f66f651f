/**
 * The passes that keep the seed. They lead to an orderly network and the few
 * deviations that the failure needs, as in DEMi (Scott et al., NSDI 2016).
 *
 * @module
 */
import { type FaultStep } from "@glomers/cluster/faults";
import {
  defaultsOf,
  FAULT_ROWS,
  type SimulatedRun,
  standingFaultsOf,
} from "@glomers/cluster/options";
import { runOne } from "../seeds.ts";
import {
  explicitRuns,
  hasRandomNetwork,
  randomChoicesOf,
} from "./explicit_steps.ts";
import {
  type Matching,
  operationsOf,
  stepsOf,
  withScript,
} from "./failing_run.ts";
import { isEnding, retimed } from "./retiming.ts";
import { type Candidate, type Pass, type Shrinker } from "./shrinker.ts";
import {
  BY_MESSAGE_TYPE,
  type Grouping,
  GROUPINGS,
  groupNames,
  kindsOf,
  withoutShortDelays,
  withPartitions,
} from "./step_groups.ts";
import { faultsOfKind, FEW, matched, STEPS, sweep } from "./sweep.ts";
import { kindOfNemesis } from "@glomers/checkers/run";

/**
 * The number of operations above which some are removed before the faults. Other
 * runs keep theirs at first, because spare operations expose the damage that
 * fewer faults do.
 */
export const MANY_OPERATIONS = 128;

/** The number of steps that are easier to understand than random choices. */
export const MAX_EXPLICIT_STEPS = 40;

/** The number of steps that are more informative than a partition. */
const FEW_STEPS = 6;

/** A setting that makes the environment more orderly. */
const SIMPLIFICATIONS: readonly Partial<SimulatedRun>[] = [
  ...FAULT_ROWS.filter(({ role }) => role === "claim").map((row) =>
    defaultsOf([row])
  ),
  { latencyDist: "constant" },
];

function adoptScript(
  shrinker: Shrinker,
  scripts: Iterable<readonly FaultStep[]>,
  matchings?: readonly Matching[],
): Promise<Candidate | undefined> {
  return shrinker.adopt(
    Iterator.from(scripts).flatMap((steps) =>
      matched(shrinker.run, steps, matchings)
    ),
  );
}

/**
 * Returns a pass that divides each kind of fault in a long script into chunks,
 * and removes those. The kinds are separate, because a stretch of time with
 * hundreds of needless delays usually also has a necessary kill or partition.
 */
export const removeByKind = (chunks: number): Pass => async (shrinker) => {
  for (const kind of kindsOf(stepsOf(shrinker.run))) {
    if (stepsOf(shrinker.run).length <= FEW) return;
    await sweep(faultsOfKind(kind), chunks)(shrinker);
  }
};

/** Removes the shortest delays from a long script for as long as it still fails. */
export const removeShortDelays: Pass = async (shrinker) => {
  while (stepsOf(shrinker.run).length > FEW) {
    const scripts = withoutShortDelays(stepsOf(shrinker.run));
    if (!await adoptScript(shrinker, scripts, ["ordinal"])) return;
  }
};

/** Returns a pass that tries a long script without each of its groups. */
const removeEachGroup = (grouping: Grouping): Pass => async (shrinker) => {
  const steps = () => stepsOf(shrinker.run);
  if (steps().length <= FEW) return;
  for (const name of groupNames(steps(), grouping)) {
    const others = steps().filter((step) => grouping(step) !== name);
    if (others.length < steps().length) {
      await adoptScript(shrinker, [others], ["ordinal", "time"]);
    }
  }
};

/** Removes all delays, drops or copies of one type of message at a time. */
export const removeByMessageType: Pass = removeEachGroup(BY_MESSAGE_TYPE);

/** Removes groups of related steps from a long script, and then large chunks. */
export const removeGroups: Pass = async (shrinker) => {
  const steps = () => stepsOf(shrinker.run);
  // On a random network, a removal affects every later message, so few succeed.
  if (hasRandomNetwork(shrinker.run) && steps().length > FEW) {
    await sweep(STEPS, FEW / 4)(shrinker);
    return;
  }
  for (const grouping of GROUPINGS) {
    await removeEachGroup(grouping)(shrinker);
    await removeShortDelays(shrinker);
  }
  await sweep(STEPS, FEW)(shrinker);
};

/** Replaces bursts of losses and delays with partitions. */
export const mergeBursts: Pass = async (shrinker) => {
  const { original } = shrinker;
  const run = original.faultPlan ? withScript(original) : original.run;
  // A program need not tolerate loss unless the original run had some.
  const hadLoss =
    standingFaultsOf(run).some(({ fault }) => fault.step === "drop") ||
    run.nemesis.some((name) => kindOfNemesis(name)?.step === "cut") ||
    stepsOf(run).some((step) => step.do === "cut" || step.do === "drop");
  while (hadLoss && stepsOf(shrinker.run).length > FEW_STEPS) {
    const scripts = withPartitions(stepsOf(shrinker.run), shrinker.run);
    if (!await adoptScript(shrinker, scripts, ["time"])) return;
  }
};

/**
 * Removes the faults that only move other events in time. Either other steps
 * make up for that time, or operations at other times expose the failure.
 */
export const removeTimingFaults: Pass = async (shrinker) => {
  const { length } = stepsOf(shrinker.run);
  if (length > MAX_EXPLICIT_STEPS) return;
  for (let index = length - 1; index >= 0; index--) {
    const { run, verdict } = shrinker.smallest;
    const fault = stepsOf(run).at(index);
    if (fault === undefined || isEnding(fault)) continue;
    const others = stepsOf(run).toSpliced(index, 1);
    if (others.every(isEnding)) break;
    const scripts = retimed(stepsOf(run), fault);
    if (await adoptScript(shrinker, scripts, ["ordinal"])) continue;
    if (verdict.mainOperations > MANY_OPERATIONS) continue;
    const { keepOps } = shrinker.original.run;
    await shrinker.adopt(matched({ ...run, keepOps }, others, ["time"]));
  }
};

/**
 * Tries the operations of the finding alone, then with those between them, and
 * then with all earlier ones.
 */
export const keepCitedOperations: Pass = async (shrinker) => {
  const { run, verdict: { citedOperations: cited = [] } } = shrinker.smallest;
  if (cited.length === 0) return;
  const all = operationsOf(shrinker.smallest);
  const [first, last] = [Math.min(...cited), Math.max(...cited)];
  const lists = [
    all.filter((number) => cited.includes(number)),
    all.filter((number) => first <= number && number <= last),
    all.filter((number) => number <= last),
  ].filter(({ length }) => length < all.length);
  await shrinker.adopt(
    lists.flatMap((keepOps) =>
      matched({ ...run, keepOps }, stepsOf(run), ["time"])
    ),
  );
};

/** Turns off each source of randomness that the failure does not need. */
export const removeRandomness: Pass = async (shrinker) => {
  for (const change of SIMPLIFICATIONS) {
    const run = { ...shrinker.run, ...change };
    if (randomChoicesOf(run).length < randomChoicesOf(shrinker.run).length) {
      await shrinker.adopt(matched(run).toReversed());
    }
  }
};

/** Replaces each power failure with a process crash, unless it must lose data. */
export const preferCrashes: Pass = async (shrinker) => {
  if (!shrinker.run.disk) return;
  for (let index = 0; index < stepsOf(shrinker.run).length; index++) {
    const step = stepsOf(shrinker.run)[index];
    if (step.do !== "kill" || step.kind === "crash") continue;
    const steps = stepsOf(shrinker.run).with(index, { ...step, kind: "crash" });
    await adoptScript(shrinker, [steps], ["ordinal"]);
  }
};

/** Replaces the remaining random choices with steps. */
export const makeExplicit: Pass = async (shrinker) => {
  const { run, budget } = shrinker;
  const job = { run, want: "events-without-variables" } as const;
  const { events } = await runOne(budget, job) ?? {};
  if (events === undefined) return;
  const hasRandomReads = !run.freshReads &&
    events.messages.some(({ dest }) => dest === "seq-kv");
  if (!hasRandomReads && randomChoicesOf(run).length === 0) return;
  const runs = explicitRuns(run, events, operationsOf(shrinker.smallest));
  await shrinker.adopt(runs.map((run) => ({ run })));
};
