/**
 * A time axis that skips long idle periods. Without such breaks, the wait
 * before a run's final reads would take up most of the axis.
 *
 * @module
 */

/** A period that the axis shows to scale. */
export interface AxisSegment {
  /** The start of the period, in ms. */
  readonly start: number;
  /** The end of the period, in ms. */
  readonly end: number;
  /** The position of `start`, as a fraction of the axis. */
  readonly left: number;
  /** The position of `end`, as a fraction of the axis. */
  readonly right: number;
}

/** The fraction of the total time above which an idle period is skipped. */
const MAX_IDLE = 0.3;

/** The width of a break, as a fraction of the axis. */
const BREAK_WIDTH = 0.08;

/** The minimum width of a segment, as a fraction of the axis. */
const MIN_WIDTH = 0.15;

/**
 * Divides an axis into segments that cover all the given times. Returns no
 * segments if there are no times.
 */
export function brokenAxis(times: readonly number[]): AxisSegment[] {
  const periods = busyPeriods(times.toSorted((a, b) => a - b));
  const busy = periods.reduce((sum, { start, end }) => sum + end - start, 0);
  const spare = 1 - BREAK_WIDTH * (periods.length - 1) -
    MIN_WIDTH * periods.length;
  const segments: AxisSegment[] = [];
  let left = 0;
  for (const { start, end } of periods) {
    const share = busy > 0 ? (end - start) / busy : 1 / periods.length;
    const right = left + MIN_WIDTH + spare * share;
    segments.push({ start, end, left, right });
    left = right + BREAK_WIDTH;
  }
  return segments;
}

function busyPeriods(
  sorted: readonly number[],
): Pick<AxisSegment, "start" | "end">[] {
  const maxIdle = MAX_IDLE * (sorted[sorted.length - 1] - sorted[0]);
  const periods: { start: number; end: number }[] = [];
  for (const time of sorted) {
    const last = periods.at(-1);
    if (last !== undefined && time - last.end <= maxIdle) last.end = time;
    else periods.push({ start: time, end: time });
  }
  return periods;
}

/**
 * Returns the position of a time as a fraction of the axis, or `undefined` if
 * the axis does not show that time.
 */
export function positionOn(
  axis: readonly AxisSegment[],
  time: number,
): number | undefined {
  const segment = axis.find(({ start, end }) => start <= time && time <= end);
  if (segment === undefined) return undefined;
  const { start, end, left, right } = segment;
  const fraction = end > start ? (time - start) / (end - start) : 0.5;
  return left + fraction * (right - left);
}
