/**
 * Validates the paths in a command line.
 *
 * @module
 */
import { statSync } from "node:fs";
import { join, resolve } from "node:path";
import { isFile } from "@glomers/cluster/search-path";
import {
  howToBuild,
  namesDeno,
  requireDeno,
  startCommand,
} from "@glomers/cluster/system";
import { UsageError } from "@glomers/flags";

/**
 * Returns the absolute path of a file.
 *
 * @throws {UsageError} if the file does not exist
 */
export function givenFile(path: string): string {
  if (!isFile(path)) throw new UsageError(`there is no file ${path}`);
  return resolve(path);
}

/**
 * Returns the absolute path of a program that can be started as a node. If the
 * program requires Deno, this function also makes Deno available.
 *
 * @throws {UsageError} if the program does not exist or must be compiled first
 * @throws {RunError} if the program requires Deno or Python, which is unavailable
 */
export function givenProgram(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    throw new UsageError(
      `${path} is a folder, but --bin requires an executable file, such as ` +
        join(path, "my_node"),
    );
  }
  const file = givenFile(path);
  const build = howToBuild(path);
  if (build !== undefined) throw new UsageError(build);
  if (namesDeno(file)) requireDeno(path);
  // A missing interpreter is reported once, and not by every node.
  else startCommand(file);
  return file;
}
