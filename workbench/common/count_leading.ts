/**
 * Counts the indices below `length` that satisfy `isLeading`, using binary
 * search. The predicate must be true for a prefix of the indices and false for
 * the rest.
 */
export function countLeading(
  length: number,
  isLeading: (i: number) => boolean,
): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isLeading(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
