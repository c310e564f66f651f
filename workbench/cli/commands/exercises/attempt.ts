/**
 * One attempt at a stage: builds the learner's node, checks it, saves the
 * progress, and suggests the next step.
 *
 * @module
 */
import { number, optional, toggle, UsageError } from "@glomers/flags";
import { jobsFlags } from "@glomers/search/pool";
import { RunError } from "@glomers/common";
import { NodeStuck, UnsupportedError } from "@glomers/cluster/errors";
import { calledAs } from "@glomers/flags/command";
import { type Stage } from "@glomers/exercises";
import {
  describeStrictness,
  FLY_IO_CREDIT,
  flyIoFlags,
  type Level,
  seedCount,
} from "@glomers/search/exercises";
import { inform } from "@glomers/terminal";
import { buildModule } from "../../project/build_module.ts";
import { buildCommand, buildNode } from "../../project/build_node.ts";
import {
  type NodeTarget,
  relativePathNotes,
} from "../../project/node_target.ts";
import { type Project } from "../../project/project.ts";
import { type SourceWatcher } from "../../project/source_watcher.ts";
import { shrinkFlags } from "@glomers/search/shrink-flags";
import { type CheckSettings } from "./failed_run.ts";
import { suggestHelp } from "./hint.ts";
import { describeRacesWithoutBurst, RaceCheck } from "./race_check.ts";
import { checkInRealTime } from "./real_time_check.ts";
import { nextUnsolved, type SelectedStage } from "./select_stage.ts";
import { checkBySimulation, type PooledSettings } from "./simulated_check.ts";
import { StagePools, STANDSTILL_SECONDS } from "./stage_pools.ts";
import { formatSuggestions, formatTitle, wrap } from "./stage_text.ts";

/** The flags of every command that checks a stage. */
export const attemptFlags = {
  "fly-io-only": {
    ...toggle("run only fly.io's test, not the stricter check"),
    formerName: "as-maelstrom",
  },
  "real-time": toggle("run real processes instead of simulating seeds"),
  "all-seeds": toggle(
    "simulate every seed of the stage, not only those of the short check",
  ),
  "seed-timeout": optional(number("count", {
    value: "S",
    help:
      "CPU time for which a run may stand still before its node counts as stuck, in seconds",
    default: STANDSTILL_SECONDS,
    defaultText: `${STANDSTILL_SECONDS}, or 5 for one thread of a process`,
  })),
  "verbose": toggle("print every finding of a failed run, with its details"),
  ...jobsFlags,
  ...shrinkFlags,
  "shrink-runs": {
    ...shrinkFlags["shrink-runs"],
    defaultText: "set by the stage",
  },
};

/** The flags of the short help, with their descriptions. */
export const commonAttemptFlags: Readonly<Record<string, string>> = Object
  .fromEntries(
    ([
      "fly-io-only",
      "all-seeds",
      "seed-timeout",
      "real-time",
      "verbose",
    ] as const)
      .map((name) => [name, attemptFlags[name].help]),
  );

export interface AttemptOptions extends CheckSettings {
  /** Whether to skip the simulator even if it is available. */
  readonly realTime: boolean;
  /** Whether a process gets as many runs as a TypeScript program. */
  readonly allSeeds: boolean;
  /** The watcher that must not mistake the output of a build for a save. */
  readonly watcher?: SourceWatcher;
}

/** The result of a check. */
export interface AttemptResult {
  /** The highest level that passed, if any. */
  readonly level?: Level;
  /** Whether the check ran in real time. */
  readonly realTime?: boolean;
  /** Whether the node was simulated as WebAssembly. */
  readonly isModule?: boolean;
  /** Whether the program could not be built or loaded. */
  readonly isBroken?: boolean;
  /** Whether this machine cannot simulate the program. */
  readonly isUnchecked?: boolean;
  /** Whether the node passed, but only some of the seeds were simulated. */
  readonly isShort?: boolean;
  /** Whether a node never waited. */
  readonly isStuck?: boolean;
  /** Whether the check for races was incomplete. */
  readonly skippedRaces?: boolean;
}

/** Returns whether a check reached the level that the learner asked for. */
export function hasPassed(
  { level }: AttemptResult,
  { flyIoOnly }: CheckSettings,
): boolean {
  return level === (flyIoOnly ? "fly.io" : "strict");
}

/**
 * Checks a stage, saves the result, and prints what to do next. After a pass,
 * the next unsolved stage becomes the project's current stage. In `watch`, a
 * short check is followed by the full one.
 *
 * @returns the command's exit code
 */
export async function attemptStage(
  project: Project,
  selection: SelectedStage,
  options: AttemptOptions,
): Promise<number> {
  const { stage } = selection;
  if (options.flyIoOnly && flyIoFlags(stage) === undefined) {
    throw new UsageError(
      `fly.io has no test for stage ${stage.id}; check it without --fly-io-only`,
    );
  }
  project.current = stage.id;
  const outcome = await buildAndCheck(project, selection, options);
  const code = conclude(project, stage, outcome, options);
  if (!outcome.isShort || options.watcher === undefined) return code;
  inform(
    `\nUntil you save a file, stage ${stage.id} is checked with all seeds.\n`,
  );
  const full = await buildAndCheck(project, selection, {
    ...options,
    allSeeds: true,
  });
  project.current = stage.id;
  return conclude(project, stage, full, options);
}

/** Saves an outcome, prints what to do next, and returns the exit code. */
function conclude(
  project: Project,
  stage: Stage,
  outcome: AttemptResult,
  options: AttemptOptions,
): number {
  const passed = hasPassed(outcome, options);
  if (outcome.isUnchecked) return 2;
  const isWeaker = outcome.realTime || outcome.skippedRaces;
  if (passed && isWeaker) {
    inform(
      "This check was weaker than the stage's, so the pass is not recorded.",
    );
    return 0;
  }
  saveOutcome(project, stage, isWeaker ? undefined : outcome.level, passed);
  if (outcome.isBroken) return 2;
  const next = nextUnsolved(project, stage)?.stage;
  if (passed) {
    project.current = (next ?? stage).id;
    inform(formatNext(next));
    return 0;
  }
  const suggestions = formatSuggestions([
    outcome.level === "fly.io"
      ? [`${stage.id} --fly-io-only`, "Pass at fly.io's level and go on"]
      : [`task ${stage.id}`, "Read the task"],
    suggestHelp(project, stage),
  ]);
  inform(`\n${suggestions}`);
  return 1;
}

/** Saves an outcome. A pass at fly.io's level never replaces a strict pass. */
function saveOutcome(
  project: Project,
  { id }: Stage,
  level: Level | undefined,
  passed: boolean,
): void {
  const cleared = { failing: undefined, realTime: undefined };
  if (level === "strict") {
    project.record(id, { passed: true, ...cleared });
  } else if (level === "fly.io" && project.levelOf(id) !== "strict") {
    project.record(id, { passedFlyIo: true, ...cleared });
  } else if (!passed) project.record(id, { failing: true });
}

function formatNext(next: Stage | undefined): string {
  if (next === undefined) {
    return "You have passed every stage. Congratulations!";
  }
  return `Next is stage ${next.id} (${next.title}): ${
    calledAs(`task ${next.id}`)
  }`;
}

/**
 * Builds and checks a stage, and prints the result. It saves no progress.
 *
 * @throws {RunError} if the source file or the toolchain is missing
 */
export async function buildAndCheck(
  project: Project,
  selection: SelectedStage,
  options: AttemptOptions,
): Promise<AttemptResult> {
  const { stage } = selection;
  const { allSeeds, realTime, watcher, signal } = options;
  if (allSeeds && realTime) {
    throw new UsageError(
      "--all-seeds cannot be used with --real-time, which simulates no seeds",
    );
  }
  const target = project.targetOf(stage.id);
  const { language, args, env } = target;
  if (target.origin !== "blank") {
    inform(`${formatTitle(stage)} (${target.title})`);
  }
  await using pools = new StagePools(options);
  // The build of a script is quick, and may change the PATH that workers inherit.
  if (target.program !== target.source && !realTime) await pools.warmUp();
  const build = () => buildNode(project, stage.id, signal);
  const program =
    await (watcher && target.build ? watcher.build(build) : build());
  const hasFewerRuns = language.isTraced && !allSeeds;
  const outcome: AttemptResult = program === undefined
    ? { isBroken: true }
    : await check(stage, { ...target, program }, {
      ...options,
      pools,
      hasFewerRuns,
      invocation: { args, env },
      rebuild: buildCommand(project, target),
    });
  const runs = seedCount(stage, hasFewerRuns);
  const isShort = outcome.level === "strict" && !realTime && runs < stage.seeds;
  if (isShort) {
    const purpose =
      `This was a short check, with ${runs} of the stage's ${stage.seeds} runs. To find rarer bugs`;
    inform(`\n${formatSuggestions([[`${stage.id} --all-seeds`, purpose]])}`);
  }
  if (outcome.level === undefined) {
    for (const note of relativePathNotes(project.root, args)) {
      inform(`\n${wrap(note)}`);
    }
  }
  inform(`\n${formatOutcome(stage, outcome, options)}`);
  return { ...outcome, isShort };
}

/** Checks the stage's runs, and then the races of a node that passed them. */
async function check(
  stage: Stage,
  target: NodeTarget,
  options: AttemptOptions & PooledSettings,
): Promise<AttemptResult> {
  await using races = new RaceCheck(stage, target, options);
  const outcome = await checkRuns(stage, target, {
    ...options,
    onProgress: races.follow,
  });
  if (outcome.level !== "strict") return outcome;
  const { language } = target;
  if (language.races === undefined) {
    const note = describeRacesWithoutBurst(
      language,
      target.program,
      options.realTime,
      options.pools.hasTracedPython,
    );
    if (note !== undefined) inform(`\n${wrap(note)}`);
    return outcome;
  }
  const passed = await races.finish(outcome.isModule);
  if (passed === false) return {};
  return { ...outcome, skippedRaces: passed !== true };
}

async function checkRuns(
  stage: Stage,
  target: NodeTarget,
  options: AttemptOptions & PooledSettings,
): Promise<AttemptResult> {
  if (options.realTime) {
    const level = await checkInRealTime(stage, target.program, options);
    return { level, realTime: true };
  }
  try {
    return await simulate(stage, target, options);
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    inform(`\n${error.message}`);
    return {
      isBroken: true,
      isUnchecked: error instanceof UnsupportedError,
      isStuck: error instanceof NodeStuck,
    };
  }
}

/**
 * Simulates the program, or else its build for WebAssembly.
 *
 * @throws {UnsupportedError} if neither can be simulated
 * @throws {RunError} if the program cannot run at all
 */
async function simulate(
  stage: Stage,
  target: NodeTarget,
  settings: PooledSettings,
): Promise<AttemptResult> {
  const { program, language: { isTraced, wasi } } = target;
  try {
    const level = await checkBySimulation(stage, program, isTraced, settings);
    return { level };
  } catch (error) {
    if (!(error instanceof UnsupportedError) || wasi === undefined) throw error;
    if (error instanceof NodeStuck) throw error;
    inform(error.message);
  }
  inform("The node will be simulated as WebAssembly, with the same runs.");
  const module = buildModule(target, wasi);
  // Only a check builds the module.
  const rebuild = `check stage ${stage.id} again`;
  const level = await checkBySimulation(stage, module, false, {
    ...settings,
    rebuild,
    onProgress: undefined,
  });
  return { level, isModule: true };
}

function formatOutcome(
  stage: Stage,
  outcome: AttemptResult,
  settings: CheckSettings,
): string {
  if (outcome.isUnchecked) {
    return `Stage ${stage.id} was not checked, for the reason above.\n` +
      (outcome.isStuck
        ? "If the node is only slow, raise --seed-timeout.\n"
        : "") +
      `For a weaker check that records no pass: ${
        calledAs(`${stage.id} --real-time`)
      }`;
  }
  if (outcome.isBroken) {
    return `Stage ${stage.id} failed, because the program cannot run. Fix the ` +
      "error above.";
  }
  const passed = hasPassed(outcome, settings);
  const manner = outcome.realTime ? " in real time" : "";
  if (!passed && outcome.level === "fly.io") {
    return `${wrap(describeStrictness(stage))}\n\n` +
      `Stage ${stage.id} failed at our stricter level${manner}.\n${FLY_IO_CREDIT}`;
  }
  const test = settings.flyIoOnly ? " fly.io's test" : "";
  const caveat = outcome.skippedRaces
    ? ", but races were not fully checked"
    : "";
  return `Stage ${stage.id} ${
    passed ? "passed" : "failed"
  }${test}${manner}${caveat}.`;
}
