/**
 * Computes a run's sparkline, a small version of the curve in its timeline.
 *
 * @module
 */
import { lstat } from "node:fs/promises";
import { type Signature } from "../../viewer/run/listing.ts";
import { scaleOf, shapeOf } from "../../viewer/playback/shape.ts";
import { readStoredRun } from "../../workbench/store/stored_run.ts";

/** The number of samples in a sparkline. */
const SAMPLES = 40;
/**
 * The minimum of the vertical scale, so that small counts do not look like
 * peaks.
 */
const MIN_SCALE = 4;
/** The size of the largest history that gets a sparkline, in bytes. */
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
