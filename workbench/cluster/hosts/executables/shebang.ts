/**
 * Applies a script's shebang line on Windows, where the system ignores it.
 *
 * @module
 */
import { posix } from "node:path";
import { IS_WINDOWS } from "@glomers/common/platform";
import { requirePython } from "./find_python.ts";

/** Whether the system reads shebang lines, and so is strict about their bytes. */
export const READS_SHEBANGS: boolean = !IS_WINDOWS;

const SHEBANG = /^#! *(?:\S*\/env +(?:-S +)?)?(.+)/;

/**
 * Returns the command that starts a script or an executable.
 *
 * @param head returns the start of the file
 * @throws {RunError} if the script needs Python, and Python is missing
 */
export function commandOf(
  path: string,
  head: (path: string) => string,
): [string, ...string[]] {
  const line = READS_SHEBANGS ? undefined : SHEBANG.exec(head(path))?.[1];
  if (line === undefined) return [path];
  const [interpreter, ...flags] = line.trim().split(/\s+/);
  const name = posix.basename(interpreter);
  return [/^python(3|$)/.test(name) ? requirePython() : name, ...flags, path];
}
