/**
 * The wrapper around every command, which handles `--help`, usage errors,
 * signals and exit codes.
 *
 * @module
 */
import { InternalError, RunError } from "@glomers/common";
import {
  callAs,
  calledAs,
  formatUsageError,
  wantsHelp,
} from "@glomers/flags/command";
import { UsageError } from "@glomers/flags";
import {
  listenForInterruption,
  uninterrupted,
} from "./terminal/interruption.ts";
import { exitWithLaunchers } from "./terminal/launchers.ts";
import { guardOutput } from "@glomers/terminal/streams";
import { warn } from "@glomers/terminal";
import { invocation } from "./dispatch/invocation.ts";
import { INVALID_CODE_VARIABLE } from "./exit_code.ts";

/** A command that is ready to run. */
export interface Job {
  /** The command's name, for usage errors. */
  readonly name: string;
  /** Returns the exit code. It should stop when `signal` is aborted. */
  perform(signal: AbortSignal): Promise<number> | number;
  /**
   * Whether a signal may end the command immediately, even during a long
   * computation. @default false
   */
  readonly needsNoCleanup?: boolean;
}

/**
 * Runs a job and ends the process. The exit code is 1 only if the job returns
 * it, and 2 after any error. After a signal or a closed output pipe, it is the
 * code that a shell would report for the corresponding signal.
 */
export async function runToExit(select: () => Job): Promise<never> {
  guardOutput();
  let name = "";
  let interruption = uninterrupted;
  const fail = (error: unknown): never => {
    const { signal, exitCode } = interruption;
    const code = signal.aborted ? 0 : reportError(name, error);
    // Reporting the error may have hit a closed pipe.
    return Deno.exit(signal.aborted ? exitCode() : code);
  };
  // The runtime would exit with 1 in each of these cases.
  addEventListener("error", ({ error }) => fail(error));
  addEventListener("unhandledrejection", ({ reason }) => fail(reason));
  addEventListener("beforeunload", () => {
    fail(
      new RunError("The command is waiting for a promise that never settles."),
    );
  });
  try {
    callAs(invocation);
    const job = select();
    name = job.name;
    if (job.needsNoCleanup) exitWithLaunchers();
    else interruption = listenForInterruption();
    const code = await job.perform(interruption.signal);
    if (interruption.signal.aborted) Deno.exit(interruption.exitCode());
    Deno.exit(
      code === 1 ? Number(Deno.env.get(INVALID_CODE_VARIABLE) ?? 1) : code,
    );
  } catch (error) {
    return fail(error);
  }
}

/**
 * Runs a maintainer's script, and ends the process like {@linkcode runToExit}.
 *
 * @param help returns the text of `--help`
 */
export function runCommand(
  name: string,
  help: () => string | Promise<string>,
  perform: Job["perform"],
): Promise<never> {
  const printHelp = async () => {
    console.log(await help());
    return 0;
  };
  return runToExit(() => ({
    name,
    perform: wantsHelp(Deno.args) ? printHelp : perform,
  }));
}

/** Prints an error, and returns the exit code for it. */
export function reportError(name: string, error: unknown): number {
  if (error instanceof UsageError) {
    warn(formatUsageError(calledAs(name), error));
    return 2;
  }
  if (error instanceof RunError || error instanceof InternalError) {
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
