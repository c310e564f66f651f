/**
 * A run's shape, small: how much somebody lacked, over time.
 *
 * @module
 */
import { lstat } from "node:fs/promises";
import { type Signature } from "../../viewer/run/listing.ts";
import { scaleOf, shapeOf } from "../../viewer/playback/shape.ts";
import { readStoredRun } from "../../workbench/store/stored_run.ts";

/** So many heights make a picture. */
const HEIGHTS = 40;
/** A few that lack something are no mountain. */
const LEAST_HIGH = 4;
/** A longer history is not worth the wait, in bytes. */
const LONGEST = 10 << 20;

/** @returns undefined if the run is too long, or can't be read */
export async function signatureOf(
  folder: string,
): Promise<Signature | undefined> {
  const { size } = await lstat(`${folder}/history.jsonl`).catch(() => ({
    size: Infinity,
  }));
  if (size > LONGEST) return undefined;
  const shape = shapeOf(await readStoredRun(folder));
  const { steps, mood } = shape;
  const { timeAt } = scaleOf(shape);
  const most = steps.reduce((most, [, n]) => Math.max(most, n), LEAST_HIGH);
  const heights = Array.from({ length: HEIGHTS }, (_, i) => {
    const time = timeAt(i / (HEIGHTS - 1));
    return (steps.findLast(([at]) => at <= time)?.[1] ?? 0) / most;
  });
  return { mood, heights };
}
