/**
 * One attempt at a stage: builds the learner's node, checks it, saves the
 * progress, and suggests the next step.
 *
 * @module
 */
import { toggle, UsageError } from "@glomers/flags";
import { jobsFlags } from "@glomers/search/pool";
import { RunError } from "@glomers/common";
import { UnsupportedError } from "@glomers/cluster/errors";
import { calledAs } from "@glomers/flags/command";
import { type Stage } from "@glomers/exercises";
import {
  describeStrictness,
  FLY_IO_CREDIT,
  flyIoFlags,
  type Level,
} from "@glomers/search/exercises";
import { inform } from "@glomers/terminal";
import { buildForRaces } from "../../project/build_for_races.ts";
import { buildModule } from "../../project/build_module.ts";
import { buildCommand, buildNode } from "../../project/build_node.ts";
import { type Project } from "../../project/project.ts";
import { type SourceWatcher } from "../../project/source_watcher.ts";
import { shrinkFlags } from "../../shrink_flags.ts";
import { type CheckSettings } from "./failed_run.ts";
import { suggestHelp } from "./hint.ts";
import { checkRaces, describeRacesWithoutBurst } from "./race_check.ts";
import { checkInRealTime } from "./real_time_check.ts";
import { nextUnsolved, type SelectedStage } from "./select_stage.ts";
import {
  checkBySimulation,
  type PooledSettings,
  StagePools,
} from "./simulated_check.ts";
import { formatSuggestions, formatTitle, wrap } from "./stage_text.ts";

/** The flags of every command that checks a stage. */
export const attemptFlags = {
  "fly-io-only": {
    ...toggle("run only fly.io's test, not the stricter check"),
    formerName: "as-maelstrom",
  },
  "real-time": toggle("run real processes instead of simulating seeds"),
  "verbose": toggle("print every finding of a failed run, with its details"),
  ...jobsFlags,
  ...shrinkFlags,
  "shrink-runs": {
    ...shrinkFlags["shrink-runs"],
    defaultText: "set by the stage",
  },
};

export interface AttemptOptions extends CheckSettings {
  /** Whether to skip the simulator even if it is available. */
  readonly realTime: boolean;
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
 * the next unsolved stage becomes the project's current stage.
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
  const { exercise, stage } = selection;
  const source = project.sourceOf(exercise.id);
  inform(`${formatTitle(stage)} (${source})`);
  const build = () => buildNode(project, exercise.id, options.signal);
  const program = await (options.watcher?.build(build) ?? build());
  const outcome = program === undefined
    ? { isBroken: true }
    : await check(project, selection, program, {
      ...options,
      rebuild: buildCommand(project, exercise.id),
    });
  inform(`\n${formatOutcome(stage, outcome, options)}`);
  return outcome;
}

/** Checks the stage's runs, and then the races of a node that passed them. */
async function check(
  project: Project,
  selection: SelectedStage,
  node: string,
  given: AttemptOptions,
): Promise<AttemptResult> {
  const { exercise, stage } = selection;
  await using pools = new StagePools(stage, given);
  const options = { ...given, pools, hasFewerRuns: project.language.isTraced };
  const outcome = await checkRuns(project, selection, node, options);
  if (outcome.level !== "strict") return outcome;
  const { language } = project;
  if (language.races === undefined) {
    const note = describeRacesWithoutBurst(
      language,
      node,
      options.realTime,
      pools.hasTracedPython,
    );
    if (note !== undefined) inform(`\n${wrap(note)}`);
    return outcome;
  }
  const { program, warning, hasDetector } = await buildForRaces(
    project,
    exercise.id,
    options.signal,
    outcome.isModule,
  );
  options.signal.throwIfAborted();
  if (warning) inform(`\n${warning}`);
  const passed = !program ||
    await checkRaces(stage, program, options, hasDetector);
  if (passed === false) return {};
  return { ...outcome, skippedRaces: passed !== true || warning !== undefined };
}

async function checkRuns(
  project: Project,
  selection: SelectedStage,
  program: string,
  options: AttemptOptions & PooledSettings,
): Promise<AttemptResult> {
  if (options.realTime) {
    const level = await checkInRealTime(selection.stage, program, options);
    return { level, realTime: true };
  }
  try {
    return await simulate(project, selection, program, options);
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    inform(`\n${error.message}`);
    return { isBroken: true, isUnchecked: error instanceof UnsupportedError };
  }
}

/**
 * Simulates the program, or else its build for WebAssembly.
 *
 * @throws {UnsupportedError} if neither can be simulated
 * @throws {RunError} if the program cannot run at all
 */
async function simulate(
  project: Project,
  { exercise, stage }: SelectedStage,
  program: string,
  settings: PooledSettings,
): Promise<AttemptResult> {
  const { isTraced, wasi } = project.language;
  try {
    const level = await checkBySimulation(stage, program, isTraced, settings);
    return { level };
  } catch (error) {
    if (!(error instanceof UnsupportedError) || wasi === undefined) throw error;
    // The later sentences advise users of `simulate`.
    inform(wrap(error.message.split(/(?<=\.)\s/)[0]));
  }
  inform("The node will be simulated as WebAssembly, with the same runs.");
  const module = buildModule(project, wasi, exercise.id);
  // Only a check builds the module.
  const rebuild = `check stage ${stage.id} again`;
  const level = await checkBySimulation(stage, module, false, {
    ...settings,
    rebuild,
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
