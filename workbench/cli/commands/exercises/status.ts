/**
 * The `status` command, which shows the progress of an exercise project and can
 * recheck the stages that have been passed.
 *
 * @module
 */
import { counted } from "@glomers/checkers/findings";
import { toggle, UsageError } from "@glomers/flags";
import { type Stage } from "@glomers/maelstrom/exercises";
import { aligned, say } from "@glomers/terminal";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { Project, type StageProgress } from "../../project/project.ts";
import { printResult } from "../../terminal/output.ts";
import { attemptFlags, type AttemptOptions, buildAndCheck } from "./attempt.ts";
import {
  allStages,
  currentStage,
  nextUnsolved,
  type Selection,
} from "./select_stage.ts";
import { formatSuggestions } from "./stage_text.ts";

const flags = {
  "check": toggle(
    "check the passed stages again, and exit with code 1 if any of them fails",
  ),
  ...attemptFlags,
};

const syntax: Command = {
  name: "status",
  synopsis: "[--check]",
  examples: ["", "--check"],
  description: "Shows which stages of your project you have passed.",
  flags,
};

export const command: CommandModule = {
  syntax,
  async run(args, signal) {
    const { check, ...options } = new Arguments(args, syntax).values(flags);
    if (!check && (options.realTime || options.verbose || options.jobs)) {
      throw new UsageError("--real-time, --verbose and --jobs require --check");
    }
    const project = Project.open();
    if (check) return await recheck(project, { ...options, signal });
    say(formatStatus(project));
    return 0;
  },
};

function formatStatus(project: Project): string {
  const current = currentStage(project).stage;
  const rows = allStages.map(({ exercise, stage }) => {
    const progress = project.progressOf(stage.id);
    return [
      stage === current ? ">" : "",
      stage.id,
      stage.title,
      project.sourceOf(exercise.id),
      describeProgress(progress),
      progress.hints ? counted(progress.hints, "hint") : "",
    ];
  });
  const { length: passed } = passedStages(project);
  const sections = [
    aligned(rows, () => true).join("\n"),
    `You have passed ${passed} of ${counted(allStages.length, "stage")}.`,
    nextUnsolved(project) && formatSuggestions([
      [`task ${current.id}`, "Read the current task"],
      [current.id, "Check your node"],
    ]),
  ];
  return sections.filter(Boolean).join("\n\n");
}

function describeProgress(
  { passed, failing, realTime }: StageProgress,
): string {
  if (failing) return passed ? "passed earlier, now failing" : "failing";
  if (!passed) return "";
  return realTime ? "passed in real time" : "passed";
}

const passedStages = (project: Project): Selection[] =>
  allStages.filter(({ stage }) => project.progressOf(stage.id).passed);

/**
 * Returns the passed stages as they are rechecked. A later stage's limits
 * replace those of an earlier stage, because both stages share one program. For
 * example, 3e trades the low latency of 3d for fewer messages.
 */
export function stagesToRecheck(project: Project): Selection[] {
  const passed = passedStages(project);
  return passed.map(({ exercise, stage }, index) => {
    const isReplaced = passed.slice(index + 1).some((later) =>
      later.exercise === exercise && later.stage.benchmark.limits !== undefined
    );
    return { exercise, stage: isReplaced ? withoutLimits(stage) : stage };
  });
}

function withoutLimits(stage: Stage): Stage {
  return { ...stage, benchmark: { ...stage.benchmark, limits: undefined } };
}

/** Checks the passed stages without saving progress. Returns the exit code. */
async function recheck(
  project: Project,
  options: AttemptOptions,
): Promise<number> {
  const selections = stagesToRecheck(project);
  if (selections.length === 0) {
    say("No stage has been passed yet, so there is nothing to check.");
    return 0;
  }
  const failed: string[] = [];
  let isInvalid = false;
  for (const selection of selections) {
    const { passed, isBroken } = await buildAndCheck(
      project,
      selection,
      options,
    );
    if (!passed) failed.push(selection.stage.id);
    isInvalid ||= !passed && !isBroken;
    say("");
  }
  const findings = failed.map((id) => `Stage ${id} no longer passes.`);
  const total = `${selections.length - failed.length} passed, ` +
    `${failed.length} failed`;
  printResult({ json: false }, {
    title: "status --check",
    summary: { valid: failed.length === 0, findings },
    text: [...findings, total].join("\n"),
  });
  if (failed.length === 0) return 0;
  return isInvalid ? 1 : 2;
}
