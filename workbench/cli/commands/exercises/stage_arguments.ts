/**
 * Reads a command line that may name a stage instead of a workload, as in
 * `sweep 3c` and `fuzz 3c`.
 *
 * @module
 */
import { workloadOf } from "@glomers/cluster/options";
import { type Stage } from "@glomers/exercises";
import { UsageError } from "@glomers/flags";
import { Arguments, type Command } from "@glomers/flags/command";
import { allWorkloadFlags } from "../../run_command_flags.ts";
import { type SelectedStage, stageNamed } from "./select_stage.ts";

/** A command line with the flags that its stage supplies. */
export interface StageArguments {
  readonly selection?: SelectedStage;
  /** The stage's flags, and then the user's, which therefore override them. */
  readonly words: readonly string[];
  /** The note that lists the stage's flags, if a stage is named. */
  readonly notes: readonly string[];
}

/**
 * @param flagsOf returns the flags that a stage supplies to this command
 * @param advice the way to correct an argument that is not a stage
 * @throws {UsageError}
 */
export function withStageFlags(
  args: readonly string[],
  syntax: Command,
  flagsOf: (stage: Stage) => string,
  advice: string,
): StageArguments {
  const selection = stageIn(args, syntax, advice);
  if (selection === undefined) return { words: args, notes: [] };
  const { stage } = selection;
  const flags = flagsOf(stage);
  const words = [...flags.split(" "), ...args];
  const given = new Arguments(words, withEveryWorkload(syntax, args));
  if (new Set(given.textsOf("workload")).size > 1) {
    throw new UsageError(`stage ${stage.id} has its own workload; remove -w`);
  }
  const notes = [
    `Stage ${stage.id} supplies these flags, unless you pass them: ${flags}`,
  ];
  return { selection, words, notes };
}

/** Returns a syntax for use before the workload, and thus its flags, are known. */
function withEveryWorkload(syntax: Command, args: readonly string[]): Command {
  const hidden = {
    ...syntax.hidden,
    ...allWorkloadFlags,
    ...workloadOf(args)?.flags,
  };
  return { ...syntax, hidden };
}

function stageIn(
  args: readonly string[],
  syntax: Command,
  advice: string,
): SelectedStage | undefined {
  const { words } = new Arguments(args, withEveryWorkload(syntax, args));
  const stray = words.find((word, index) =>
    index > 0 || !/^\d[a-z]*$/i.test(word)
  );
  if (stray === undefined) return words.map(stageNamed).at(0);
  throw new UsageError(
    `unexpected argument "${stray}"; name at most one stage, ${advice}`,
  );
}
