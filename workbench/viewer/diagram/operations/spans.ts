/**
 * An interval index that finds the time spans overlapping a given range.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type View } from "../view.ts";

/**
 * The number of spans per block. A query skips a block if all its spans end
 * before the queried range.
 */
const BLOCK = 256;

export class Spans {
  /** The latest end time in each block. */
  readonly #latest: Float64Array;

  /**
   * @param starts The start times, in ascending order.
   * @param ends The end times. NaN means that the span ends at its start.
   */
  constructor(
    private readonly starts: Float64Array,
    private readonly ends: Float64Array,
  ) {
    const count = starts.length;
    this.#latest = new Float64Array(Math.ceil(count / BLOCK)).fill(-Infinity);
    for (let i = 0; i < count; i++) {
      const end = Number.isNaN(ends[i]) ? starts[i] : ends[i];
      const block = Math.floor(i / BLOCK);
      if (end > this.#latest[block]) this.#latest[block] = end;
    }
  }

  /**
   * Visits the spans that overlap a time range, including spans that only share
   * an endpoint with the range.
   */
  visit({ start, end }: View, callback: (position: number) => void): void {
    const { starts, ends } = this;
    const last = lowerBound(starts, end, true);
    const first = lowerBound(starts, start);
    for (let block = 0; block * BLOCK < last; block++) {
      if (this.#latest[block] < start) continue;
      const stop = Math.min(last, (block + 1) * BLOCK);
      for (let i = block * BLOCK; i < stop; i++) {
        if (i >= first || ends[i] >= start) callback(i);
      }
    }
  }
}

/**
 * Returns the first index whose value is at least `value`, or greater than
 * `value` if `above` is set.
 */
export function lowerBound(
  values: Float64Array,
  value: number,
  above = false,
): number {
  return countLeading(
    values.length,
    (i) => values[i] < value || (above && values[i] === value),
  );
}
