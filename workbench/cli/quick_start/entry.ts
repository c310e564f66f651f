/**
 * The entry point of the bundle of `check`.
 *
 * @module
 */
import { UsageError } from "../../../checkers/util/flags.ts";
import { usage, wantsHelp } from "../../run/arguments.ts";
import { runCommand } from "../command.ts";
import { command } from "../commands/check/check.ts";
import { parseCheckOptions } from "../commands/check/options.ts";
import { statSync } from "node:fs";

/**
 * Runs `check` and ends the process. Returns without any effect if the command
 * must run from source instead.
 */
export async function tryCheck(args: readonly string[]): Promise<void> {
  if (wantsHelp(args) || !checksOnlyFiles(args)) return;
  const needsNoCleanup = true;
  await runCommand(
    "workbench check",
    () => usage(command.syntax),
    (signal) => command.run(args, signal),
    needsNoCleanup,
  );
}

/**
 * Returns whether the arguments are correct and name only history files and
 * built-in checks. A user's module imports the sources, whose classes differ
 * from their copies in the bundle, and a run folder may refer to such a module.
 */
function checksOnlyFiles(args: readonly string[]): boolean {
  try {
    const { names, convert } = parseCheckOptions(args);
    return convert === undefined &&
      names.every((name) => name === "-" || statSync(name).isFile());
  } catch (error) {
    // A user's module is an unknown name here, because it has not been loaded.
    const isFileError = error instanceof Error && "code" in error;
    if (error instanceof UsageError || isFileError) return false;
    throw error;
  }
}
