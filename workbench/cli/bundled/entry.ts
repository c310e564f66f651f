/**
 * The entry point of the bundle of `check`.
 *
 * Loading `node:fs`, `node:process`, `node:url` and `node:util` would make a
 * small check take half as long again. The modules that this one imports
 * statically therefore use Deno's own API, and `bundle_test.ts` verifies that.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { RunError } from "@glomers/common";
import { wantsHelp } from "@glomers/flags/command";
import { runToExit } from "../command.ts";
import { runCheck } from "../commands/check/check.ts";
import {
  type CheckCommandOptions,
  parseCheckOptions,
} from "../commands/check/options.ts";

/**
 * Runs `check` and ends the process. Returns without any effect if the command
 * must run from source instead.
 */
export async function tryCheck(args: readonly string[]): Promise<void> {
  if (wantsHelp(args)) return;
  const options = await optionsForBundle(args);
  if (options === undefined) return;
  await runToExit(() => ({
    name: "check",
    perform: () => runCheck(options),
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
 * Returns the options if they are correct and name only history files. A
 * custom workload imports the sources, whose classes differ from their copies
 * in the bundle, and a run folder may refer to such a workload. A model or a
 * converter exchanges only data with the checker.
 */
async function optionsForBundle(
  args: readonly string[],
): Promise<CheckCommandOptions | undefined> {
  try {
    const options = await parseCheckOptions(
      args,
      IMPORTS_TYPESCRIPT ? ["model"] : [],
    );
    const { names, convert } = options;
    const isSupported = (convert === undefined || IMPORTS_TYPESCRIPT) &&
      names.every((name) => name === "-" || Deno.statSync(name).isFile);
    return isSupported ? options : undefined;
  } catch (error) {
    // A custom workload is an unknown name here, because it has not been
    // loaded. The complete program reports every other error.
    const isFileError = error instanceof Error && "code" in error;
    const isUserError = error instanceof UsageError ||
      error instanceof RunError;
    if (isUserError || isFileError) return undefined;
    throw error;
  }
}
