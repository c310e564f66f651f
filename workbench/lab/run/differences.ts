/**
 * Finds the settings in which the two sides of a comparison differ.
 *
 * @module
 */
import { type SimulatedRun, wordsFor } from "@glomers/cluster/options";
import { quoted } from "@glomers/flags";

/** Returns each flag of a run with its value, and then the node's arguments. */
function flagsOf(run: SimulatedRun): string[] {
  const flags = quoted(wordsFor({ ...run, args: [] })).split(/ (?=--)/);
  return run.args.length > 0 ? [...flags, quoted(["--", ...run.args])] : flags;
}

/** Returns the flags that the command of `run` has, and that of `other` lacks. */
export function flagsOnlyIn(run: SimulatedRun, other: SimulatedRun): string[] {
  const common = flagsOf({ ...other, program: run.program });
  return flagsOf(run).filter((flag) => !common.includes(flag));
}
