/**
 * Computes the line that represents a message.
 *
 * @module
 */
import { ARRIVED, DROPPED_BY_HAND, LOST, UNDER_WAY } from "@glomers/analysis";
import { type Projection } from "../frame.ts";
import { type MessageTimeIndex } from "./message_time_index.ts";

export interface Line {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/**
 * The fraction of the distance to the receiver's lane at which a lost message's
 * line ends.
 */
const LOST_AFTER = 0.5;
/**
 * The vertical length of the line for a message that is still in flight, in
 * pixels.
 */
const STUB = 14;
/** The minimum horizontal length of an undelivered message, in pixels. */
const SHORTEST = 6;

/**
 * Returns the line from the sender's lane to the receiver's. The line of a lost
 * message ends halfway. If the message was blocked by a partition or its
 * receiver was down, the line ends at the edge of the receiver's lane.
 *
 * @returns undefined if either end has no lane or both ends share a lane
 */
export function lineOf(
  { messages: { sent, ended, fate }, from, to }: MessageTimeIndex,
  { frame: { left, view }, scale, ys, perMs }: Projection,
  i: number,
): Line | undefined {
  if (from[i] < 0 || to[i] < 0 || from[i] === to[i]) return undefined;
  const x1 = left + (sent[i] - view.start) * perMs;
  const [y1, end] = [ys[from[i]], ys[to[i]]];
  const x2 = Number.isNaN(ended[i])
    ? x1 + SHORTEST
    : left + (ended[i] - view.start) * perMs;
  if (fate[i] === ARRIVED) return { x1, y1, x2, y2: end };
  const dy = end - y1;
  const length = fate[i] === LOST || fate[i] === DROPPED_BY_HAND
    ? Math.abs(dy) * LOST_AFTER
    : fate[i] === UNDER_WAY
    ? Math.min(STUB, Math.abs(dy) * LOST_AFTER)
    : Math.max(Math.abs(dy) - scale / 2 + 1, Math.abs(dy) * LOST_AFTER);
  return {
    x1,
    y1,
    x2: Math.max(x2, x1 + SHORTEST),
    y2: y1 + Math.sign(dy) * length,
  };
}

/** Returns the distance from a point to a line segment, in pixels. */
export function distanceTo(
  { x1, y1, x2, y2 }: Line,
  x: number,
  y: number,
): number {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const length = dx * dx + dy * dy;
  const share = length === 0
    ? 0
    : Math.min(1, Math.max(0, ((x - x1) * dx + (y - y1) * dy) / length));
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
