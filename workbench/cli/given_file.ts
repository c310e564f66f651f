/**
 * Files that a command line names.
 *
 * @module
 */
import { statSync } from "node:fs";
import { join, resolve } from "node:path";
import { howToBuild } from "../cluster/nodes/executable.ts";
import { UsageError } from "../../checkers/util/flags.ts";

/** Whether there is a file that can be looked at. */
export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false; // what can't be looked at can't be run
  }
}

/**
 * Its absolute path.
 *
 * @throws {UsageError} there is none
 */
export function givenFile(path: string): string {
  if (!isFile(path)) throw new UsageError(`there is no file ${path}`);
  return resolve(path);
}

/**
 * The absolute path of a program that can be started as a node.
 *
 * @throws {UsageError} there is none, or it has to be built first
 */
export function givenProgram(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    throw new UsageError(
      `${path} is a folder: --bin wants the program in it, a file that can be ` +
        `started, such as ${join(path, "my_node")}`,
    );
  }
  const file = givenFile(path);
  const build = howToBuild(path);
  if (build !== undefined) throw new UsageError(build);
  return file;
}
