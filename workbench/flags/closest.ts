/**
 * Suggests corrections for mistyped names.
 *
 * @module
 */

/**
 * Returns a "did you mean" suffix for an error about an unknown name, or an
 * empty string if no known name is similar.
 *
 * @param prefix the text that precedes a name when it is typed, such as `--`
 */
export function didYouMean(
  name: string,
  names: readonly string[],
  prefix = "",
): string {
  const similar = name === "" ? undefined : closest(name, names);
  return similar === undefined ? "" : `; did you mean ${prefix}${similar}?`;
}

/**
 * Returns the known name that is most similar to `name`, if any is close
 * enough.
 */
export function closest(
  name: string,
  names: readonly string[],
): string | undefined {
  const [best] = names
    .map((known) => ({
      known,
      distance: known.startsWith(name) ? 1 : editDistance(name, known),
    }))
    .sort((a, b) => a.distance - b.distance || a.known.length - b.known.length);
  return best.distance <= Math.max(1, name.length / 3) ? best.known : undefined;
}

/**
 * Counts the insertions, deletions, substitutions and transpositions that turn
 * `a` into `b`.
 */
function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      next.push(Math.min(
        row[j] + 1,
        next[j - 1] + 1,
        row[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1),
        a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
          ? before[j - 2] + 1
          : Infinity,
      ));
    }
    [before, row] = [row, next];
  }
  return row[b.length];
}
