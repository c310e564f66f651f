/**
 * The state of a cluster at each moment of a run, and the pace of its playback.
 * This module needs no browser.
 *
 * @module
 */
export { bandsOf } from "../diagram/bands.ts";
export { momentsOf, step } from "../playback/moments.ts";
export { Pace } from "../playback/pace.ts";
export {
  type FaultRange,
  scaleOf,
  type Shape,
  shapeOf,
} from "../playback/shape.ts";
export { clamp } from "../ring/layout.ts";
export {
  type MessageNow,
  type Moment,
  type NodeNow,
  type Slot,
  type Target,
} from "../ring/moment.ts";
export { Recorded } from "../ring/recorded.ts";
export { linkKey, States } from "../ring/state.ts";
