/**
 * Converts times and lanes to screen coordinates.
 *
 * @module
 */
import { type Lanes } from "./lanes.ts";
import { type View } from "./view.ts";

/** The diagram's area on the screen, in CSS pixels. */
export interface Frame {
  readonly width: number;
  readonly height: number;
  /** The width of the gutter that holds the lane names. */
  readonly left: number;
  /** The height of the header that holds the time axis and the fault bands. */
  readonly top: number;
  readonly view: View;
  /** The vertical scroll offset of the lanes. */
  readonly scroll: number;
}

/** The minimum and maximum height of a node's lane, in pixels. */
const [MIN_LANE_HEIGHT, MAX_LANE_HEIGHT] = [14, 58];
/**
 * Padding above the first lane (for operation labels) and below the last lane.
 */
const [HEAD, FOOT] = [10, 8];

/** Returns the number of pixels per unit of lane height. */
function laneScale(lanes: Lanes, { height, top }: Frame): number {
  const fitting = (height - top - HEAD - FOOT) / Math.max(1, lanes.height);
  return Math.min(MAX_LANE_HEIGHT, Math.max(MIN_LANE_HEIGHT, fitting));
}

/** Returns the maximum vertical scroll offset, in pixels. */
export function maxScroll(lanes: Lanes, frame: Frame): number {
  const high = lanes.height * laneScale(lanes, frame) + frame.top + HEAD + FOOT;
  return Math.max(0, Math.ceil(high - frame.height));
}

/** Returns the minimum height at which all lanes are visible, in pixels. */
export const minHeight = ({ height }: Lanes, top: number): number =>
  Math.ceil(height * MIN_LANE_HEIGHT + top + HEAD + FOOT);

/**
 * Returns a gutter width that fits the longest lane name, limited to 190 pixels
 * and to 30% of the diagram's width.
 */
export function gutterOf({ all }: Lanes, width: number): number {
  const longest = Math.max(0, ...all.map(({ name }) => name.length));
  return Math.min(Math.max(56, longest * 6.4 + 24), 190, width * 0.3);
}

export const xOf = ({ left, width, view }: Frame, time: number) =>
  left + (time - view.start) / (view.end - view.start) * (width - left);

export const timeAt = ({ left, width, view }: Frame, x: number) =>
  view.start + (x - left) / (width - left) * (view.end - view.start);

/** The screen positions of all lanes. */
export interface Projection {
  readonly frame: Frame;
  readonly scale: number;
  /** The y coordinate of the middle of each lane. */
  readonly ys: Float64Array;
  readonly perMs: number;
}

export function projection(lanes: Lanes, frame: Frame): Projection {
  const scale = laneScale(lanes, frame);
  const { left, width, top, scroll, view } = frame;
  return {
    frame,
    scale,
    ys: Float64Array.from(
      lanes.middles,
      (middle) => top + HEAD + middle * scale - scroll,
    ),
    perMs: (width - left) / (view.end - view.start),
  };
}
