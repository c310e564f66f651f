/**
 * Applies the passes to a failing run, from coarse to fine.
 *
 * @module
 */
import { type ShrinkBudget } from "./budget.ts";
import {
  hasRandomNetwork,
  randomChoicesOf,
  withExplicitJumps,
} from "./explicit_steps.ts";
import {
  operationsOf,
  showsSameFailure,
  stepsOf,
  withScript,
} from "./failing_run.ts";
import * as script from "./script_passes.ts";
import * as settings from "./setting_passes.ts";
import { type Candidate, type Pass, type Shrinker } from "./shrinker.ts";
import {
  FAULTS,
  FEW,
  OPERATIONS,
  STEPS,
  sweep,
  withoutChunks,
} from "./sweep.ts";

/** Returns a pass that applies others in order. */
const sequence = (...passes: Pass[]): Pass => async (shrinker) => {
  for (const pass of passes) await pass(shrinker);
};

const when =
  (applies: (shrinker: Shrinker) => boolean, pass: Pass): Pass =>
  async (shrinker) => applies(shrinker) && await pass(shrinker);

const hasManyOperations = ({ smallest }: Shrinker): boolean =>
  operationsOf(smallest).length > script.MANY_OPERATIONS;

const PARTS = [OPERATIONS, STEPS, FAULTS];

/** Returns a pass that applies others until they remove nothing. */
const repeat = (...passes: Pass[]): Pass => async (shrinker) => {
  const sizes = () =>
    [
      ...PARTS.map((parts) => parts(shrinker.smallest).length),
      randomChoicesOf(shrinker.run).length,
    ].join();
  let before = "";
  while (before !== sizes()) {
    before = sizes();
    await sequence(...passes)(shrinker);
  }
};

/** An adversary adapts to a smaller run, whereas a script would no longer fit. */
const reducePlan = sequence(
  settings.removeBatches,
  settings.removePhases,
  settings.removeNodes,
  settings.calmNetwork,
);

const reduceSettings = sequence(
  settings.endAfterFinding,
  settings.removeScript,
  settings.removeBatches,
  settings.removeKindsOfFault,
  settings.removeNodes,
  settings.reduceLoad,
  sweep(FAULTS),
);

/** Removes whole kinds of fault, then halves of each kind, and then quarters. */
const removeKindsAndHalves = sequence(
  script.removeByKind(1),
  script.removeByMessageType,
  script.removeByKind(2),
  script.removeShortDelays,
  script.removeByKind(4),
);

const removeLargeParts = sequence(
  when(hasManyOperations, script.keepCitedOperations),
  settings.truncate,
  when(({ run }) => stepsOf(run).length > FEW, script.removeRandomness),
  removeKindsAndHalves,
  // The remaining passes need many runs, which fewer operations make cheaper.
  when(hasManyOperations, sweep(OPERATIONS, 4)),
  script.removeGroups,
  script.keepCitedOperations,
  sweep(OPERATIONS, FEW),
  script.removeRandomness,
);

const removeSmallParts = repeat(
  repeat(
    settings.truncate,
    removeKindsAndHalves,
    when(({ run }) => stepsOf(run).length > FEW, script.removeGroups),
    script.mergeBursts,
    sweep(STEPS),
    sweep(OPERATIONS),
    sweep(FAULTS),
    script.preferCrashes,
    script.removeRandomness,
  ),
  script.removeTimingFaults,
  settings.removeBatches,
);

/**
 * Leaves the shrinker with the smallest run, which follows a script.
 *
 * @returns the last run before the script was fixed, and whether it replayed
 */
export async function shrink(
  shrinker: Shrinker,
): Promise<{ unscripted: Candidate; isRepeatable: boolean }> {
  await (shrinker.original.faultPlan ? reducePlan : reduceSettings)(shrinker);
  const { verdict, ...unscripted } = shrinker.smallest;
  const run = unscripted.faultPlan
    ? withScript(shrinker.smallest)
    : shrinker.run;
  shrinker.smallest = { run, verdict };
  // Only a replay reports the messages that the steps find.
  if (
    shrinker.isAllowed(run) && !await shrinker.adopt([{ run }]) &&
    !shrinker.budget.stoppedBy
  ) {
    return { unscripted, isRepeatable: false };
  }
  await removeLargeParts(shrinker);
  // As steps, the jumps that the failure needs appear in its path.
  if (shrinker.run.clockSkewMs > 0) {
    await shrinker.adopt([{ run: withExplicitJumps(shrinker.run) }]);
  }
  const implicit = shrinker.smallest;
  await sequence(script.makeExplicit, removeSmallParts)(shrinker);
  // The budget may end before the many new steps have been removed again.
  const limit = Math.max(
    script.MAX_EXPLICIT_STEPS,
    stepsOf(implicit.run).length,
  );
  if (stepsOf(shrinker.run).length > limit) {
    shrinker.smallest = implicit;
    await removeSmallParts(shrinker);
  }
  return { unscripted, isRepeatable: true };
}

/**
 * Checks that the failure needs each operation, step and fault of the smallest run.
 *
 * @param reserve the budget for the removals that have not been tried yet
 */
export async function needsEveryPart(
  shrinker: Shrinker,
  reserve: ShrinkBudget,
): Promise<boolean> {
  const { smallest, original, run } = shrinker;
  // For a large run, even listing the removals takes seconds.
  const isLarge = stepsOf(run).length > script.MAX_EXPLICIT_STEPS ||
    hasManyOperations(shrinker);
  if (isLarge || hasRandomNetwork(run)) return false;
  const affordable = reserve.maxRuns - reserve.runs;
  const open = PARTS.values()
    .flatMap((parts) => withoutChunks(parts(smallest), 1))
    .filter((candidate) => shrinker.isOpen(candidate)).take(affordable + 1)
    .toArray();
  if (open.length > affordable) return false;
  for await (const [, verdict] of reserve.all(open)) {
    if (showsSameFailure(original.verdict, verdict)) return false;
  }
  return open.length === 0 || reserve.stoppedBy === undefined;
}
