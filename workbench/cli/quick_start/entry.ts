/**
 * The entry point of the bundle of `check`.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { RunError } from "@glomers/cluster/errors";
import { wantsHelp } from "@glomers/flags/command";
import { runToExit } from "../command.ts";
import { command } from "../commands/check/check.ts";
import {
  loadCustomModel,
  parseCheckOptions,
} from "../commands/check/options.ts";
import { statSync } from "node:fs";

/**
 * Runs `check` and ends the process. Returns without any effect if the command
 * must run from source instead.
 */
export async function tryCheck(args: readonly string[]): Promise<void> {
  if (wantsHelp(args) || !await checksOnlyFiles(args)) return;
  await runToExit(() => ({
    name: "check",
    perform: (signal) => command.run(args, signal),
    needsNoCleanup: true,
  }));
}

/**
 * Whether the bundle may import a user's model or converter. Node.js can load
 * them only with the hooks of the complete program.
 */
const IMPORTS_TYPESCRIPT: boolean =
  globalThis.navigator?.userAgent.startsWith("Deno") ?? false;

/**
 * Returns whether the arguments are correct and name only history files. A
 * custom workload imports the sources, whose classes differ from their copies
 * in the bundle, and a run folder may refer to such a workload. A model or a
 * converter exchanges only data with the checker.
 */
async function checksOnlyFiles(args: readonly string[]): Promise<boolean> {
  try {
    if (IMPORTS_TYPESCRIPT) await loadCustomModel(args);
    const { names, convert } = parseCheckOptions(args);
    return (convert === undefined || IMPORTS_TYPESCRIPT) &&
      names.every((name) => name === "-" || statSync(name).isFile());
  } catch (error) {
    // A custom workload is an unknown name here, because it has not been
    // loaded. The complete program reports every other error.
    const isFileError = error instanceof Error && "code" in error;
    const isUserError = error instanceof UsageError ||
      error instanceof RunError;
    if (isUserError || isFileError) return false;
    throw error;
  }
}
