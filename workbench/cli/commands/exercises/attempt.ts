/**
 * One attempt at a stage: builds the learner's node, checks it, saves the
 * progress, and suggests the next step.
 *
 * @module
 */
import { toggle } from "@glomers/flags";
import { jobsFlags } from "@glomers/search/pool";
import { RunError, UnsupportedError } from "@glomers/cluster/errors";
import { seedCount } from "@glomers/search/exercises";
import { say } from "@glomers/terminal";
import { buildModule } from "../../project/build_module.ts";
import { buildCommand, buildNode } from "../../project/build_node.ts";
import { type Project } from "../../project/project.ts";
import { type CheckSettings } from "./failed_run.ts";
import { suggestHelp } from "./hint.ts";
import { checkInRealTime } from "./real_time_check.ts";
import { nextUnsolved, type Selection } from "./select_stage.ts";
import { checkBySimulation } from "./simulated_check.ts";
import {
  formatSuggestions,
  formatTask,
  formatTitle,
  wrap,
} from "./stage_text.ts";

/** The flags of every command that checks a stage. */
export const attemptFlags = {
  "real-time": toggle("run real processes instead of simulating seeds"),
  "verbose": toggle("print every finding of a failed run, with its details"),
  ...jobsFlags,
};

export interface AttemptOptions extends CheckSettings {
  /** Whether to skip the simulator even if it is available. */
  readonly realTime: boolean;
}

/** The result of a check. */
export interface Outcome {
  readonly passed: boolean;
  /** Whether the check ran in real time. */
  readonly realTime?: boolean;
  /** Whether the program could not be built or loaded. */
  readonly isBroken?: boolean;
}

/**
 * Checks a stage, saves the result, and prints what to do next. After a pass,
 * the next unsolved stage becomes the project's current stage.
 *
 * @returns the command's exit code
 */
export async function attemptStage(
  project: Project,
  selection: Selection,
  options: AttemptOptions,
): Promise<number> {
  const { stage } = selection;
  project.current = stage.id;
  const { passed, realTime, isBroken } = await buildAndCheck(
    project,
    selection,
    options,
  );
  if (!passed) {
    project.record(stage.id, { failing: true });
    if (isBroken) return 2;
    const suggestions = formatSuggestions([
      [`task ${stage.id}`, "Read the task"],
      suggestHelp(project, stage),
    ]);
    say(`\n${suggestions}`);
    return 1;
  }
  project.record(stage.id, { passed, failing: undefined, realTime });
  const next = nextUnsolved(project, stage);
  if (next === undefined) {
    say("\nYou have passed every stage. Congratulations!");
  } else {
    project.current = next.stage.id;
    say(`\nNext: ${formatTask(next, project)}`);
  }
  return 0;
}

/**
 * Builds and checks a stage, and prints the result. It saves no progress.
 *
 * @throws {RunError} if the source file or the toolchain is missing
 */
export async function buildAndCheck(
  project: Project,
  selection: Selection,
  options: AttemptOptions,
): Promise<Outcome> {
  const { exercise, stage } = selection;
  const source = project.sourceOf(exercise.id);
  say(`${formatTitle(stage)} (${source})`);
  const program = await buildNode(project, exercise.id, options.signal);
  const outcome = program === undefined
    ? { passed: false, isBroken: true }
    : await check(project, selection, program, {
      ...options,
      rebuild: buildCommand(project, exercise.id),
    });
  say(`\n${formatOutcome(stage.id, outcome)}`);
  return outcome;
}

async function check(
  project: Project,
  selection: Selection,
  program: string,
  options: AttemptOptions,
): Promise<Outcome> {
  try {
    const passed = options.realTime
      ? undefined
      : await simulate(project, selection, program, options);
    if (passed !== undefined) return { passed };
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    say(`\n${error.message}`);
    return { passed: false, isBroken: true };
  }
  const passed = await checkInRealTime(selection.stage, program, options);
  return { passed, realTime: true };
}

/**
 * Simulates the program, or else its build for WebAssembly.
 *
 * @returns whether the stage passed, or undefined if neither can be simulated
 * @throws {RunError} if the program cannot run at all
 */
async function simulate(
  project: Project,
  { exercise, stage }: Selection,
  program: string,
  settings: CheckSettings,
): Promise<boolean | undefined> {
  const { isTraced } = project.language;
  try {
    return await checkBySimulation(stage, program, isTraced, settings);
  } catch (error) {
    printLimit(error);
  }
  try {
    const module = buildModule(project, exercise.id);
    if (module !== undefined) {
      say("The node will be simulated as WebAssembly instead.");
      // The task states one number of runs, whichever host performs them.
      const seeds = seedCount(stage, isTraced);
      return await checkBySimulation(
        { ...stage, seeds },
        module,
        false,
        // Only a check builds the module.
        { ...settings, rebuild: `check stage ${stage.id} again` },
      );
    }
  } catch (error) {
    printLimit(error);
  }
  say("The stage will run in real time instead, which finds fewer bugs.");
  return undefined;
}

/**
 * Prints the first sentence of a simulator's limit, and throws any other error.
 * The later sentences advise users of `simulate`.
 */
function printLimit(error: unknown): void {
  if (!(error instanceof UnsupportedError)) throw error;
  say(wrap(error.message.split(/(?<=\.)\s/)[0]));
}

function formatOutcome(stage: string, outcome: Outcome): string {
  if (outcome.isBroken) {
    return `Stage ${stage} failed, because the program cannot run. Fix the ` +
      "error above.";
  }
  const verdict = outcome.passed ? "passed" : "failed";
  return `Stage ${stage} ${verdict}${outcome.realTime ? " in real time" : ""}.`;
}
