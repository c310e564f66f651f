/**
 * One attempt at a stage: builds the learner's node, checks it, saves the
 * progress, and suggests the next step.
 *
 * @module
 */
import { toggle } from "@glomers/flags";
import { jobsFlags } from "@glomers/search/pool";
import { RunError, UnsupportedError } from "@glomers/cluster/errors";
import { indent, say } from "@glomers/terminal";
import { buildNode } from "../../project/build_node.ts";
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
  "real-time": toggle("run real processes once instead of simulating seeds"),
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
 * @returns whether the stage passed
 */
export async function attemptStage(
  project: Project,
  selection: Selection,
  options: AttemptOptions,
): Promise<boolean> {
  const { stage } = selection;
  project.current = stage.id;
  const { passed, realTime, isBroken } = await buildAndCheck(
    project,
    selection,
    options,
  );
  if (!passed) {
    project.record(stage.id, { failing: true });
    if (isBroken) return false;
    const suggestions = formatSuggestions([
      [`task ${stage.id}`, "Read the task"],
      suggestHelp(project, stage),
    ]);
    say(`\n${suggestions}`);
    return false;
  }
  project.record(stage.id, { passed, failing: undefined, realTime });
  const next = nextUnsolved(project, stage);
  if (next === undefined) {
    say("\nYou have passed every stage. Congratulations!");
  } else {
    project.current = next.stage.id;
    say(`\nNext: ${formatTask(next, project)}`);
  }
  return true;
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
    : await check(project, selection, program, options);
  say(`\n${formatOutcome(stage.id, outcome)}`);
  return outcome;
}

async function check(
  { language: { isTraced } }: Project,
  { stage }: Selection,
  program: string,
  options: AttemptOptions,
): Promise<Outcome> {
  try {
    if (!options.realTime) {
      const passed = await checkBySimulation(stage, program, isTraced, options);
      return { passed };
    }
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    if (!(error instanceof UnsupportedError)) {
      say(`\n${error.message}`);
      return { passed: false, isBroken: true };
    }
    say(`\nSimulation is unavailable:\n${indent(error.message)}\n`);
    say(wrap(
      "The stage will run in real time instead. One run finds fewer bugs " +
        "than many simulated runs, and a failure cannot be shrunk.",
    ));
  }
  const passed = await checkInRealTime(stage, program, options);
  return { passed, realTime: true };
}

function formatOutcome(stage: string, outcome: Outcome): string {
  if (outcome.isBroken) {
    return `Stage ${stage} failed, because the program cannot run. Fix the ` +
      "error above.";
  }
  const verdict = outcome.passed ? "passed" : "failed";
  return `Stage ${stage} ${verdict}${outcome.realTime ? " in real time" : ""}.`;
}
