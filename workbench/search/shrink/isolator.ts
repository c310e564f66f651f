/**
 * Reduces a failure to an orderly network and the few deviations that the
 * failure needs, in the spirit of DEMi (Scott et al., NSDI 2016). A step is
 * necessary if the same failure does not occur without it.
 *
 * @module
 */
import { type FaultStep, justBefore } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Seeds } from "../seeds.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";
import {
  explicitRuns,
  hasRandomNetwork,
  randomChoicesOf,
} from "./explicit_steps.ts";
import { type FailingRun, showsSameFailure, truncate } from "./failing_run.ts";
import { isEnding, retimed } from "./retiming.ts";
import {
  GROUPINGS,
  groupNames,
  withoutShortDelays,
  withPartitions,
} from "./step_groups.ts";
import { sweep } from "./sweep.ts";

/** The ways in which a candidate's steps find their messages. */
type Matching = "ordinal" | "time" | "id";

/** The number of chunks in a rough reduction. */
const ROUGH = 16;

/**
 * The number of operations above which some are removed before the faults. Other
 * runs keep theirs at first, because spare operations expose the damage that
 * fewer faults do.
 */
const MANY_OPERATIONS = 128;

/** The number of steps that are easier to understand than random choices. */
const MAX_EXPLICIT_STEPS = 40;

/** The number of steps that are more informative than a partition. */
const FEW_STEPS = 6;

/** A setting that makes the environment more orderly. */
const SIMPLIFICATIONS: readonly Partial<SimulatedRun>[] = [
  { pLoss: 0 },
  { pDuplicate: 0 },
  { clockSkewMs: 0 },
  { pCorrupt: 0 },
  { wipe: false },
  { latencyDist: "constant" },
];

const stepsOf = (run: SimulatedRun): readonly FaultStep[] =>
  run.faultScript?.steps ?? [];

const losesMessages = (run: SimulatedRun): boolean =>
  run.pLoss > 0 || run.nemesis.includes("partition") ||
  stepsOf(run).some((step) => step.do === "cut" || step.do === "drop");

/** Returns the indices of the operations that a run performs. */
export const operationsOf = ({ run, verdict }: FailingRun): readonly number[] =>
  run.keepOps?.filter((index) => index < verdict.mainOperations) ??
    Array.from({ length: verdict.mainOperations }, (_, index) => index);

/** Returns a run with other steps, which find their messages in a given way. */
export function withSteps(
  run: SimulatedRun,
  steps: readonly FaultStep[],
  matching: Matching,
): SimulatedRun {
  const matched = steps.map((step): FaultStep => {
    if (!("message" in step) || matching === "ordinal") return step;
    const { anchor, ...plain } = step;
    return matching === "id" || anchor === undefined
      ? plain
      : { ...plain, anchor: { ...anchor, ordinal: undefined } };
  });
  // Even an empty script makes a run continue until the recovery deadline.
  const needsScript = steps.length > 0 ||
    run.recoversWithinSeconds !== undefined;
  const file = run.faultScript?.file ?? "";
  return {
    ...run,
    faultScript: needsScript ? { file, steps: matched } : undefined,
  };
}

/**
 * Returns a run whose script has only the steps that had an effect, each with
 * the ID and the anchor of the message that it found.
 */
export function anchored({ run, verdict }: FailingRun): SimulatedRun {
  const { skippedSteps = [], messages = [] } = verdict.script ?? {};
  const skipped = new Set(skippedSteps);
  const positions = new Map(
    messages.map(({ step, position }) => [step, position]),
  );
  const steps = stepsOf(run).flatMap((step, index): FaultStep[] => {
    const position = positions.get(index);
    if (skipped.has(index)) return [];
    if (position === undefined || !("message" in step)) return [step];
    const { id, sentAt, ...anchor } = position;
    return [{ ...step, at: justBefore(sentAt), message: id, anchor }];
  });
  return withSteps(run, steps.toSorted((a, b) => a.at - b.at), "ordinal");
}

/** Finds the necessary steps and operations of a failing run. */
export class Isolator {
  readonly #original: FailingRun;
  /** The smallest failing run. Its steps have anchors. */
  #smallest: FailingRun;
  /** The runs that did not have the failure, as JSON. */
  readonly #rejected = new Set<string>();

  /** @param isAllowed returns whether a run has acceptable settings */
  constructor(
    private readonly seeds: Seeds,
    failure: FailingRun,
    private readonly isAllowed: (run: SimulatedRun) => boolean = () => true,
    private readonly onSmaller: (smaller: FailingRun) => void = () => {},
  ) {
    this.#original = failure;
    this.#smallest = { ...failure, run: anchored(failure) };
  }

  /** Returns the smallest failing run, whose steps still have anchors. */
  async isolate(): Promise<FailingRun> {
    if (operationsOf(this.#smallest).length > MANY_OPERATIONS) {
      await this.#keepCitedOperations();
    }
    await this.#truncate();
    if (this.#steps.length > ROUGH) await this.#simplify();
    // On a random network, a removal affects every later message, so few succeed.
    if (hasRandomNetwork(this.#smallest.run) && this.#steps.length > ROUGH) {
      await this.#removeSteps(ROUGH / 4);
    } else {
      await this.#removeGroups();
      await this.#removeSteps(ROUGH);
    }
    await this.#keepCitedOperations();
    await this.#removeOperations(ROUGH);
    await this.#simplify();
    const implicit = this.#smallest;
    await this.#makeExplicit();
    do {
      await this.#removeUnnecessary();
    } while (await this.#removeTimingFaults());
    // The budget may end before the many new steps have been removed again.
    const limit = Math.max(MAX_EXPLICIT_STEPS, stepsOf(implicit.run).length);
    if (this.#steps.length > limit) {
      this.#smallest = implicit;
      await this.#removeUnnecessary();
    }
    const { run, verdict } = this.#smallest;
    const keepOps = operationsOf(this.#smallest);
    const isComplete = keepOps.length === verdict.mainOperations;
    return {
      run: { ...run, keepOps: isComplete ? undefined : keepOps },
      verdict,
    };
  }

  /** Repeats all kinds of removal until none of them succeeds. */
  async #removeUnnecessary(): Promise<void> {
    for (let size = Infinity; this.#size < size;) {
      size = this.#size;
      await this.#truncate();
      await this.#removeGroups();
      if (this.#steps.length > ROUGH) await this.#removeSteps(ROUGH / 2);
      await this.#mergeBursts();
      await this.#removeSteps(Infinity);
      await this.#removeOperations(Infinity);
      await this.#preferCrashes();
      await this.#simplify();
    }
  }

  get #steps(): readonly FaultStep[] {
    return stepsOf(this.#smallest.run);
  }

  get #size(): number {
    const { run } = this.#smallest;
    return stepsOf(run).length + operationsOf(this.#smallest).length +
      randomChoicesOf(run).length;
  }

  /** Adopts the first run that fails in the same way, and returns its index. */
  async #adoptFirst(runs: Iterable<SimulatedRun>): Promise<number | undefined> {
    const jobs = Iterator.from(runs).map((run, index) => ({ run, index }))
      .filter(({ run }) =>
        this.isAllowed(run) && !this.#rejected.has(JSON.stringify(run))
      );
    for await (const [{ run, index }, verdict] of this.seeds.all(jobs)) {
      if (!showsSameFailure(this.#original.verdict, verdict)) {
        this.#rejected.add(JSON.stringify(run));
        continue;
      }
      const smaller = anchored({ run, verdict });
      this.#smallest = { run: smaller, verdict };
      this.onSmaller({
        run: withSteps(smaller, stepsOf(smaller), "id"),
        verdict,
      });
      return index;
    }
    return undefined;
  }

  /** Like `#adoptFirst`, but tries each run with each kind of matching. */
  async #adoptMatched(
    runs: Iterable<SimulatedRun>,
    wanted: readonly Matching[] = ["time", "ordinal"],
  ): Promise<number | undefined> {
    const hasAnchors = this.#steps.some((step) => "anchor" in step);
    const matchings = hasAnchors ? wanted : wanted.slice(0, 1);
    const index = await this.#adoptFirst(
      Iterator.from(runs).flatMap((run) =>
        matchings.map((matching) => withSteps(run, stepsOf(run), matching))
      ),
    );
    return index === undefined
      ? undefined
      : Math.floor(index / matchings.length);
  }

  #truncate(): Promise<void> {
    return truncate(
      this.#smallest.run,
      async (run) => await this.#adoptFirst([run]) !== undefined,
    );
  }

  /** Tries other scripts for the smallest run, and returns whether one fails. */
  async #adoptScript(
    scripts: Iterable<readonly FaultStep[]>,
    matchings?: readonly Matching[],
  ): Promise<boolean> {
    const { run } = this.#smallest;
    const runs = Iterator.from(scripts)
      .map((steps) => withSteps(run, steps, "ordinal"));
    return await this.#adoptMatched(runs, matchings) !== undefined;
  }

  /** Removes groups of related steps from a long script. */
  async #removeGroups(): Promise<void> {
    for (const grouping of GROUPINGS) {
      if (this.#steps.length <= ROUGH) return;
      for (const name of groupNames(this.#steps, grouping)) {
        const others = this.#steps.filter((step) => grouping(step) !== name);
        if (others.length < this.#steps.length) {
          await this.#adoptScript([others]);
        }
      }
      await this.#adoptScript(withoutShortDelays(this.#steps));
    }
  }

  /** Replaces bursts of losses and delays with partitions. */
  async #mergeBursts(): Promise<void> {
    // A program need not tolerate loss unless the original run had some.
    if (!losesMessages(this.#original.run)) return;
    while (
      this.#steps.length > FEW_STEPS &&
      await this.#adoptScript(withPartitions(this.#steps, this.#smallest.run), [
        "time",
      ])
    );
  }

  /**
   * Removes the faults that only move other events in time. Either other steps
   * make up for that time, or operations at other times expose the failure.
   *
   * @returns whether a fault was removed
   */
  async #removeTimingFaults(): Promise<boolean> {
    const { length } = this.#steps;
    if (length > MAX_EXPLICIT_STEPS) return false;
    for (let index = length - 1; index >= 0; index--) {
      const { run, verdict } = this.#smallest;
      const fault = this.#steps.at(index);
      if (fault === undefined || isEnding(fault)) continue;
      const others = this.#steps.toSpliced(index, 1);
      if (others.every(isEnding)) break;
      const isRemoved = await this.#adoptScript(retimed(this.#steps, fault), [
        "ordinal",
      ]);
      if (isRemoved || verdict.mainOperations > MANY_OPERATIONS) continue;
      const { keepOps } = this.#original.run;
      await this.#adoptFirst([withSteps({ ...run, keepOps }, others, "time")]);
    }
    return this.#steps.length < length;
  }

  #removeSteps(maxChunks: number): Promise<void> {
    return sweep({
      items: () => this.#steps,
      adoptFirst: (lists) => {
        const { run } = this.#smallest;
        const runs = Iterator.from(lists)
          .map((steps) => withSteps(run, steps, "ordinal"));
        // A user who deletes a line of a short script must not see the failure.
        const isShort = stepsOf(run).length <= ROUGH;
        return this.#adoptMatched(
          runs,
          isShort ? ["time", "ordinal", "id"] : undefined,
        );
      },
    }, maxChunks);
  }

  /**
   * Tries the operations of the finding alone, then with those between them, and
   * then with all earlier ones.
   */
  async #keepCitedOperations(): Promise<void> {
    const { run, verdict: { citedOperations: cited = [] } } = this.#smallest;
    if (cited.length === 0) return;
    const all = operationsOf(this.#smallest);
    const [first, last] = [Math.min(...cited), Math.max(...cited)];
    const lists = [
      all.filter((number) => cited.includes(number)),
      all.filter((number) => first <= number && number <= last),
      all.filter((number) => number <= last),
    ].filter(({ length }) => length < all.length);
    await this.#adoptMatched(lists.map((keepOps) => ({ ...run, keepOps })), [
      "time",
    ]);
  }

  #removeOperations(maxChunks: number): Promise<void> {
    return sweep({
      items: () => operationsOf(this.#smallest),
      adoptFirst: (lists) => {
        const { run } = this.#smallest;
        const isFew = operationsOf(this.#smallest).length <= ROUGH;
        return this.#adoptMatched(
          Iterator.from(lists).map((keepOps) => ({ ...run, keepOps })),
          isFew ? undefined : ["time"],
        );
      },
    }, maxChunks);
  }

  /** Turns off each source of randomness that the failure does not need. */
  async #simplify(): Promise<void> {
    for (const change of SIMPLIFICATIONS) {
      const { run } = this.#smallest;
      const simpler = { ...run, ...change };
      if (randomChoicesOf(simpler).length === randomChoicesOf(run).length) {
        continue;
      }
      await this.#adoptMatched([simpler], ["ordinal", "time"]);
    }
  }

  /** Replaces each power failure with a process crash, unless it must lose data. */
  async #preferCrashes(): Promise<void> {
    if (!this.#smallest.run.disk) return;
    for (let index = 0; index < this.#steps.length; index++) {
      const { run } = this.#smallest;
      const step = stepsOf(run)[index];
      if (step.do !== "kill" || step.kind === "crash") continue;
      const steps = stepsOf(run).with(index, { ...step, kind: "crash" });
      await this.#adoptFirst([withSteps(run, steps, "ordinal")]);
    }
  }

  /** Replaces the remaining random choices with steps. */
  async #makeExplicit(): Promise<void> {
    const { run } = this.#smallest;
    const { events } = await runOne(this.seeds, {
      run,
      want: "events-without-variables",
    }) ??
      {};
    if (events === undefined) return;
    const hasRandomReads = !run.freshReads &&
      events.messages.some(({ dest }) => dest === "seq-kv");
    if (!hasRandomReads && randomChoicesOf(run).length === 0) return;
    await this.#adoptFirst(
      explicitRuns(run, events, operationsOf(this.#smallest)),
    );
  }
}

/** Runs one job, unless the runner refuses it. */
export async function runOne(
  seeds: Seeds,
  job: SeedJob,
): Promise<Verdict | undefined> {
  for await (const [, verdict] of seeds.all([job])) return verdict;
  return undefined;
}
