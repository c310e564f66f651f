/**
 * The type of a latency distribution.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/**
 * Draws the latency of one message, in whole milliseconds as in Maelstrom.
 *
 * @param mean the value of `--latency`, in ms
 */
export type LatencyDistribution = (mean: number, random: Random) => number;
