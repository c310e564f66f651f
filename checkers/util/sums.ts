/**
 * Computes the totals that a counter may have after indeterminate adds.
 *
 * @module
 */
import { compare } from "@glomers/common";

/** An inclusive range of consecutive sums. */
export type SumRange = readonly [lower: bigint, upper: bigint];

/**
 * Returns every total that results from adding a subset of `maybe` to
 * `definite`.
 */
export function acceptableSums(
  definite: bigint,
  maybe: readonly bigint[],
): SumRange[] {
  let acceptable: SumRange[] = [[definite, definite]];
  for (const delta of maybe) {
    acceptable = merge([
      ...acceptable,
      ...acceptable.map(([a, b]): SumRange => [a + delta, b + delta]),
    ]);
  }
  return acceptable;
}

/** Sorts ranges and merges those that overlap or are adjacent. */
function merge(ranges: SumRange[]): SumRange[] {
  const result: [bigint, bigint][] = [];
  for (const [a, b] of ranges.sort((x, y) => compare(x[0], y[0]))) {
    const last = result.at(-1);
    if (last && a <= last[1] + 1n) last[1] = b > last[1] ? b : last[1];
    else result.push([a, b]);
  }
  return result;
}
