/**
 * Lets another process perform a command.
 *
 * @module
 */
import { spawn, type SpawnOptions } from "node:child_process";
import process from "node:process";
import { RunError } from "@glomers/common";
import { LAUNCHER_VARIABLE } from "../terminal/launchers.ts";

/**
 * Runs Deno on this process's terminal, and returns its exit code.
 *
 * @param signal interrupts the process, which may still clean up and report
 * @throws {RunError} if Deno cannot start or is killed
 */
export function handOver(
  deno: string,
  args: readonly string[],
  signal: AbortSignal,
  { cwd, env = process.env }: Pick<SpawnOptions, "cwd" | "env"> = {},
): Promise<number> {
  signal.throwIfAborted();
  const child = spawn(deno, args, {
    cwd,
    env: { ...env, [LAUNCHER_VARIABLE]: `${process.pid}` },
    stdio: "inherit",
  });
  signal.addEventListener("abort", () => child.kill("SIGINT"));
  return new Promise((resolve, reject) => {
    child.once("error", ({ message }) => {
      reject(new RunError(`Cannot start Deno: ${message}`));
    });
    child.once("exit", (code, killer) => {
      if (code !== null) return resolve(code);
      const text =
        `Deno was killed by ${killer}, so the command has no result.`;
      reject(new RunError(text));
    });
  });
}
