/**
 * The wrapper around every command, which handles `--help`, usage errors,
 * signals and exit codes.
 *
 * @module
 */
import { RunError } from "@glomers/cluster/errors";
import { calledAs, formatUsageError, wantsHelp } from "@glomers/flags/command";
import { UsageError } from "@glomers/flags";
import {
  listenForInterruption,
  uninterrupted,
} from "./terminal/interruption.ts";
import { guardOutput } from "@glomers/terminal/streams";
import { warn } from "@glomers/terminal";

/**
 * Runs a command and ends the process. After a usage error, it prints one
 * sentence and exits with code 2. After a signal or a closed output pipe, it
 * exits with the code that a shell would report for the corresponding signal.
 *
 * @param name the command's name: `soak` for `deno task soak`
 * @param help returns the text of `--help`
 * @param perform runs the command and returns its exit code; it should stop
 * when `signal` is aborted
 * @param needsNoCleanup whether a signal may end the command immediately, even
 * during a long computation
 */
export async function runCommand(
  name: string,
  help: () => string | Promise<string>,
  perform: (signal: AbortSignal) => Promise<number> | number,
  needsNoCleanup = false,
): Promise<never> {
  guardOutput();
  if (wantsHelp(Deno.args)) {
    try {
      console.log(await help());
      Deno.exit(0);
    } catch (error) {
      Deno.exit(reportError(name, error));
    }
  }
  const { signal, exitCode } = needsNoCleanup
    ? uninterrupted
    : listenForInterruption();
  try {
    const code = await perform(signal);
    Deno.exit(signal.aborted ? exitCode() : code);
  } catch (error) {
    if (signal.aborted) Deno.exit(exitCode());
    const code = reportError(name, error);
    Deno.exit(signal.aborted ? exitCode() : code);
  }
}

/** Prints an error, and returns the exit code for it. */
function reportError(name: string, error: unknown): number {
  if (error instanceof UsageError) {
    warn(formatUsageError(calledAs(name), error));
    return 2;
  }
  if (error instanceof RunError) {
    warn(error.message);
    return 2;
  }
  // Print the error here instead of rethrowing it. Its message may contain a
  // node's output, which the runtime would print without escaping control
  // characters.
  console.error(error);
  // Exit with code 2, because code 1 would wrongly suggest that the run or
  // history was checked and found invalid.
  warn(
    "The command stopped because of an unexpected error, so it has no result.",
  );
  return 2;
}
