/**
 * Tick marks for the axes of all charts and timelines.
 *
 * @module
 */
// @ts-types="@types/d3-array"
import { ticks as roundValues, tickStep } from "d3-array";

/**
 * An upper bound on the factor by which d3 shrinks a step when rounding it. The
 * worst case rounds √10 down to 2.
 */
const MAX_ROUNDING = 1.6;

/**
 * A step is accepted if it is at least this fraction of the minimum step. The
 * margin allows for floating-point errors.
 */
const TOLERANCE = 0.999;

/** The minimum distance between two labels of a time axis, in CSS pixels. */
const TIME_LABEL_WIDTH = 90;

/**
 * Returns the number of ticks to request from d3. Because d3 picks the nearest
 * round step, which may be smaller than the requested step, the count is
 * reduced if labels would otherwise overlap.
 */
function countFor(from: number, to: number, maxIntervals: number): number {
  const minStep = (to - from) / maxIntervals;
  const isTooDense = tickStep(from, to, maxIntervals) < minStep * TOLERANCE;
  return isTooDense ? maxIntervals / MAX_ROUNDING : maxIntervals;
}

/**
 * Returns round numbers that divide a range into at most `maxIntervals` steps.
 */
export function ticks(
  from: number,
  to: number,
  maxIntervals: number,
): number[] {
  if (!(to > from) || maxIntervals < 1) return [];
  return roundValues(from, to, countFor(from, to, maxIntervals));
}

/**
 * Returns the ticks of a time axis that is `width` pixels wide, and the
 * interval between the ticks.
 */
export function timeTicks(
  { start, end }: { readonly start: number; readonly end: number },
  width: number,
): { times: number[]; step: number } {
  const maxIntervals = Math.max(1, width / TIME_LABEL_WIDTH);
  return {
    times: ticks(start, end, maxIntervals),
    step: tickStep(start, end, countFor(start, end, maxIntervals)),
  };
}
