/**
 * Finds the lines of a program that the user has added or changed.
 *
 * @module
 */
import { diffArrays } from "diff";

/**
 * Returns the one-based numbers of the lines that are new or changed compared
 * with `before`.
 */
export function changedLines(
  before: readonly string[],
  now: readonly string[],
): number[] {
  const changed: number[] = [];
  let linesSeen = 0;
  for (const { added, removed, count } of diffArrays([...before], [...now])) {
    if (removed) continue;
    if (added) {
      for (let i = 1; i <= count; i++) changed.push(linesSeen + i);
    }
    linesSeen += count;
  }
  return changed;
}
