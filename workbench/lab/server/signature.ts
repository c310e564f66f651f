/**
 * Computes a run's sparkline, which is a miniature version of the chart in the
 * run's timeline.
 *
 * @module
 */
import { lstat } from "node:fs/promises";
import { type Signature } from "@glomers/analysis";
import { scaleOf, shapeOf } from "@glomers/viewer/playback";
import { readStoredRun } from "@glomers/store/stored-run";

/** The number of samples in a sparkline. */
const SAMPLES = 40;
/**
 * The smallest count that is drawn at full height, so that small counts do not
 * look like peaks.
 */
const MIN_SCALE = 4;
/**
 * The maximum size of a history file for which a sparkline is computed, in
 * bytes.
 */
const MAX_HISTORY_SIZE = 10 << 20;

/**
 * Returns a run's sparkline, or `undefined` if its history is too large or
 * missing.
 */
export async function signatureOf(
  folder: string,
): Promise<Signature | undefined> {
  const { size } = await lstat(`${folder}/history.jsonl`).catch(() => ({
    size: Infinity,
  }));
  if (size > MAX_HISTORY_SIZE) return undefined;
  const shape = shapeOf(await readStoredRun(folder));
  const { steps, mood } = shape;
  const { timeAt } = scaleOf(shape);
  const most = steps.reduce((most, [, n]) => Math.max(most, n), MIN_SCALE);
  const heights = Array.from({ length: SAMPLES }, (_, i) => {
    const time = timeAt(i / (SAMPLES - 1));
    return (steps.findLast(([at]) => at <= time)?.[1] ?? 0) / most;
  });
  return { mood, heights };
}
