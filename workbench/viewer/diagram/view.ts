/**
 * Zooms and pans the visible time range.
 *
 * @module
 */

export interface View {
  /** The start time, in ms. */
  readonly start: number;
  readonly end: number;
}

/** The shortest visible range, in ms. */
const SHORTEST = 0.02;

/** Returns a view of the whole run with a small margin on both sides. */
export const whole = (duration: number): View => {
  const margin = Math.max(duration, 1) * 0.01;
  return { start: -margin, end: Math.max(duration, 1) + margin };
};

/** Zooms while keeping the time `around` in place. Factors below 1 zoom in. */
export function zoom(
  view: View,
  factor: number,
  around: number,
  duration: number,
): View {
  const bounds = whole(duration);
  const longest = bounds.end - bounds.start;
  const before = view.end - view.start;
  const length = Math.min(longest, Math.max(SHORTEST, before * factor));
  const share = (around - view.start) / before;
  const start = around - share * length;
  return within({ start, end: start + length }, duration);
}

export function pan(view: View, ms: number, duration: number): View {
  return within({ start: view.start + ms, end: view.end + ms }, duration);
}

/** Shifts a view so that it lies within the run. */
function within(view: View, duration: number): View {
  const bounds = whole(duration);
  const length = view.end - view.start;
  const start = Math.min(
    Math.max(view.start, bounds.start),
    bounds.end - length,
  );
  return { start, end: start + length };
}

/**
 * Returns a view that contains the given times, with a margin on both sides.
 */
export function around(times: readonly number[], duration: number): View {
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const length = Math.max((last - first) * 1.3, Math.min(duration, 400));
  const middle = (first + last) / 2;
  return zoom(
    { start: middle - length / 2, end: middle + length / 2 },
    1,
    middle,
    duration,
  );
}

/**
 * Formats a time in seconds, with enough digits to distinguish times `step` ms
 * apart.
 */
export function seconds(ms: number, step = 1): string {
  const digits = Math.max(0, Math.ceil(-Math.log10(step / 1000) - 1e-9));
  return `${(ms / 1000).toFixed(Math.min(6, digits))} s`;
}

/**
 * The minimum distance between two fingers for a pinch, as a fraction of the
 * width.
 */
const MIN_PINCH_DISTANCE = 0.02;

/**
 * Applies a pinch gesture so that each finger stays over the point on the time
 * axis that it first touched.
 *
 * @param times The points on the time axis that the two fingers first touched.
 * @param shares The fingers' positions, from 0 (left edge) to 1 (right edge).
 */
export function pinch(
  view: View,
  times: readonly [number, number],
  shares: readonly [number, number],
  duration: number,
): View {
  const apart = shares[1] - shares[0];
  if (Math.abs(apart) < MIN_PINCH_DISTANCE) return view;
  const length = (times[1] - times[0]) / apart;
  if (!(length > 0)) return view;
  const start = times[0] - shares[0] * length;
  return zoom({ start, end: start + length }, 1, times[0], duration);
}
