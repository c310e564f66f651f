/**
 * Finds a Go program that is no longer in its starter's file.
 *
 * @module
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the file of an exercise's Go package that defines `main`. */
export function findGoSource(
  root: string,
  exercise: string,
): string | undefined {
  return globSync(`cmd/${exercise}/*.go`, { cwd: root })
    .map((path) => join(root, path))
    .find((path) => /^func main\(/m.test(readFileSync(path, "utf8")));
}
