/**
 * Applies a script's shebang line on Windows, where the system ignores it.
 *
 * @module
 */
import { posix } from "node:path";
import { IS_WINDOWS, PYTHON } from "@glomers/common/platform";

/** Whether the system reads shebang lines, and so is strict about their bytes. */
export const READS_SHEBANGS: boolean = !IS_WINDOWS;

const SHEBANG = /^\uFEFF?#! *(?:\S*\/env +(?:-S +)?)?(.+)/;

/** Returns the command that starts an interpreter which a shebang line names. */
export function interpreterCommand(name: string): [string, ...string[]] {
  if (READS_SHEBANGS) return ["/usr/bin/env", name];
  const command = posix.basename(name);
  return [/^python3/.test(command) ? PYTHON : command];
}

/**
 * Returns the command that starts a script or an executable.
 *
 * @param head returns the start of the file
 */
export function commandOf(
  path: string,
  head: (path: string) => string,
): [string, ...string[]] {
  const line = READS_SHEBANGS ? undefined : SHEBANG.exec(head(path))?.[1];
  if (line === undefined) return [path];
  const [interpreter, ...flags] = line.trim().split(/\s+/);
  return [...interpreterCommand(interpreter), ...flags, path];
}
