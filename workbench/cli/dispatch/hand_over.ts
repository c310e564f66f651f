/**
 * Lets another process perform a command.
 *
 * @module
 */
import {
  type ChildProcess,
  spawn,
  type SpawnOptions,
} from "node:child_process";
import { basename } from "node:path";
import process from "node:process";
import { capital, RunError } from "@glomers/common";
import { calledAs } from "@glomers/flags/command";
import { INVALID_CODE_VARIABLE } from "../exit_code.ts";
import { LAUNCHER_VARIABLE } from "../terminal/launchers.ts";

/** The child's exit code for an invalid verdict. A runtime itself fails with 1. */
const INVALID = 71;

interface Options extends Pick<SpawnOptions, "cwd" | "env" | "stdio"> {
  /** Connects the pipes that `stdio` requests. */
  readonly onStart?: (child: ChildProcess) => void;
}

/** The error for a process that a signal ended. */
export class KilledError extends RunError {
  constructor(runtime: string, readonly signal: NodeJS.Signals | null) {
    super(`${runtime} was killed by ${signal}, so the command has no result.`);
  }
}

const nameOf = (runtime: string): string => capital(basename(runtime, ".exe"));

/**
 * Runs Deno or Node.js on this process's terminal, and returns its exit code.
 *
 * @param signal interrupts the process, which may still clean up and report
 * @throws {RunError} if the runtime cannot start or is killed
 */
export function handOver(
  runtime: string,
  args: readonly string[],
  signal: AbortSignal,
  { cwd, env = process.env, stdio = "inherit", onStart }: Options = {},
): Promise<number> {
  signal.throwIfAborted();
  const child = spawn(runtime, args, {
    cwd,
    env: { ...env, [LAUNCHER_VARIABLE]: `${process.pid}` },
    stdio,
  });
  signal.addEventListener("abort", () => child.kill("SIGINT"));
  return new Promise((resolve, reject) => {
    child.once("spawn", () => onStart?.(child));
    child.once("error", ({ message }) => {
      reject(new RunError(`Cannot start ${nameOf(runtime)}: ${message}`));
    });
    child.once("exit", (code, killer) => {
      if (code !== null) return resolve(code);
      reject(new KilledError(nameOf(runtime), killer));
    });
  });
}

/**
 * Like {@linkcode handOver}, for arguments that start glomers itself. The
 * option `env` adds to this process's environment.
 *
 * @throws {RunError} if the runtime ends without a result
 */
export async function restart(
  runtime: string,
  args: readonly string[],
  signal: AbortSignal,
  options: Options = {},
): Promise<number> {
  const env = {
    DENO_NO_UPDATE_CHECK: "1",
    ...process.env,
    ...options.env,
    GLOMERS_CALLED_AS: calledAs(""),
    [INVALID_CODE_VARIABLE]: `${INVALID}`,
  };
  const code = await handOver(runtime, args, signal, { ...options, env });
  if (code === 1) {
    throw new RunError(
      `${nameOf(runtime)} failed, so the command has no result.`,
    );
  }
  return code === INVALID ? 1 : code;
}
