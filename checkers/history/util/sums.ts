/**
 * Computes the totals that a counter may have after indeterminate adds. This is
 * the subset sum problem, so the computation has limits.
 *
 * @module
 */
import { compare, countLeading } from "@glomers/common";
import { isOutOfTime } from "./deadline.ts";

/** An inclusive range of consecutive sums. */
export type SumRange = readonly [lower: bigint, upper: bigint];

/** The default limit on ranges, which take about a gigabyte. */
const MAX_RANGES = 5_000_000;
/** The number of ranges that are computed between two looks at the deadline. */
const DEADLINE_INTERVAL = 10_000;

const gcd = (a: bigint, b: bigint): bigint => b === 0n ? a : gcd(b, a % b);

/** The totals that result from adding a subset of `maybe` to `definite`. */
export class PossibleSums {
  readonly lowest: bigint;
  readonly highest: bigint;
  /** The greatest common divisor of the adds. */
  readonly #unit: bigint;
  /** The distances from `lowest` in units. If a limit was reached, some are missing. */
  readonly #ranges: readonly SumRange[] = [[0n, 0n]];
  readonly #isComplete: boolean = true;

  constructor(
    definite: bigint,
    maybe: readonly bigint[],
    maxRanges = MAX_RANGES,
  ) {
    this.lowest = maybe.reduce(
      (sum, delta) => delta < 0n ? sum + delta : sum,
      definite,
    );
    // Small adds come first, because they close the gaps between the ranges.
    const sizes = maybe.map((delta) => delta < 0n ? -delta : delta).sort(
      compare,
    );
    this.highest = sizes.reduce((sum, size) => sum + size, this.lowest);
    this.#unit = sizes.reduce(gcd, 0n) || 1n;
    for (const size of sizes) {
      const ranges = withShifted(this.#ranges, size / this.#unit, maxRanges);
      if (ranges === undefined) {
        this.#isComplete = false;
        break;
      }
      this.#ranges = ranges;
    }
  }

  /** Returns undefined if a limit kept the answer from being found. */
  has(sum: bigint): boolean | undefined {
    const distance = sum - this.lowest;
    if (distance < 0n || sum > this.highest || distance % this.#unit !== 0n) {
      return false;
    }
    const ranges = this.#ranges;
    const units = distance / this.#unit;
    const [, upper] =
      ranges[countLeading(ranges.length, (i) => ranges[i][0] <= units) - 1];
    if (units <= upper || sum === this.highest) return true;
    return this.#isComplete ? false : undefined;
  }

  /** Lists the sums, unless they are unknown or take more than `max` ranges. */
  list(max: number): SumRange[] | undefined {
    if (!this.#isComplete) return undefined;
    const ranges = this.#all().take(max + 1).toArray();
    return ranges.length > max ? undefined : ranges;
  }

  *#all(): Generator<SumRange> {
    const sumAt = (units: bigint): bigint => this.lowest + units * this.#unit;
    for (const [lower, upper] of this.#ranges) {
      if (this.#unit === 1n) yield [sumAt(lower), sumAt(upper)];
      else for (let i = lower; i <= upper; i++) yield [sumAt(i), sumAt(i)];
    }
  }
}

/** Merges sorted ranges with a shifted copy, or returns undefined at a limit. */
function withShifted(
  ranges: readonly SumRange[],
  shift: bigint,
  max: number,
): SumRange[] | undefined {
  const result: SumRange[] = [];
  const add = (range: SumRange): void => {
    const last = result.at(-1);
    if (last === undefined || range[0] > last[1] + 1n) result.push(range);
    else if (range[1] > last[1]) {
      result[result.length - 1] = [last[0], range[1]];
    }
  };
  let next = 0;
  for (const [i, [lower, upper]] of ranges.entries()) {
    if (result.length > max || i % DEADLINE_INTERVAL === 0 && isOutOfTime()) {
      return undefined;
    }
    while (next < ranges.length && ranges[next][0] <= lower + shift) {
      add(ranges[next++]);
    }
    add([lower + shift, upper + shift]);
  }
  return result;
}
