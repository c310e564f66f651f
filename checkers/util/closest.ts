/**
 * What someone meant who mistyped a name.
 *
 * @module
 */

/**
 * The end of a sentence about an unknown name; empty if no other is like it.
 *
 * @param before what stands before each name where it is typed
 */
export function meant(
  name: string,
  names: readonly string[],
  before = "",
): string {
  const similar = name === "" ? undefined : closest(name, names);
  return similar === undefined ? "" : `; did you mean ${before}${similar}?`;
}

/** The name that someone may have meant, if there is one. */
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

/** How many letters must be put in, taken out, replaced or swapped. */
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
