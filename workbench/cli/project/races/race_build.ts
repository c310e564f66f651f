/**
 * What the builds for the check for races have in common.
 *
 * Such a build pauses where a thread uses a lock, an atomic variable or a
 * channel. The gap between two of these operations otherwise lasts nanoseconds,
 * so another handler hardly ever runs in it. A scheduler may pause a thread
 * anywhere, so a correct program stays correct.
 *
 * @module
 */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { UnsupportedError } from "@glomers/cluster/errors";

/** The folder of the Go and Rust code that adds the pauses. */
const SOURCES = join(INSTALLATION, "workbench/cli/project/races");

type Variables = Readonly<Record<string, string>>;

/** The node to build. */
export interface RaceRequest {
  /** The project's folder. */
  readonly root: string;
  readonly exercise: string;
  readonly signal: AbortSignal;
  /** The build for WebAssembly, if executables cannot be simulated here. */
  readonly wasi?: {
    readonly target?: string;
    build(output: string, env: Variables): string;
  };
}

/** The result of a build. It is empty for a language without such a build. */
export interface RaceProgram {
  /** The absolute path of the program, if it could be built. */
  readonly program?: string;
  /** Whether the program also reports data races. */
  readonly hasDetector?: boolean;
  /** A message that says which races cannot be checked, and why. */
  readonly warning?: string;
}

/** Reads one of the files that add the pauses. */
export const readSource = (name: string): string =>
  readFileSync(join(SOURCES, name), "utf8");

/**
 * Runs a command in the project's folder, and returns its output.
 *
 * @throws {UnsupportedError} if the command fails
 */
export function runTool(
  { root, signal }: RaceRequest,
  [command, ...args]: readonly string[],
  env?: Variables,
): Promise<string> {
  return new Promise((resolve, reject) =>
    execFile(
      command,
      args,
      {
        cwd: root,
        signal,
        env: { ...process.env, ...env },
        maxBuffer: Infinity,
      },
      (error, stdout) =>
        error
          ? reject(new UnsupportedError(error.message.trim()))
          : resolve(stdout),
    )
  );
}
