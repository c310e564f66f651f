/**
 * Finds a Go program that is no longer in its starter's file.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the file of an exercise's Go package that defines `main`. */
export function findGoSource(
  root: string,
  exercise: string,
): string | undefined {
  const folder = join(root, "cmd", exercise);
  if (!existsSync(folder)) return undefined;
  return readdirSync(folder).filter((name) => /^[^.].*\.go$/.test(name))
    .map((name) => join(folder, name))
    .find((path) => /^func main\(/m.test(readFileSync(path, "utf8")));
}
