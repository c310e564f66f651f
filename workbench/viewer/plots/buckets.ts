/**
 * Divides a run into time buckets of equal width for computing rates.
 *
 * @module
 */

export interface Buckets {
  /** The width in ms. The last bucket may be up to twice as wide. */
  readonly width: number;
  readonly count: number;
  /** The end of the last bucket, in ms. */
  readonly end: number;
}

/** Returns roughly `wanted` buckets whose width is a round number. */
export function bucketsOf(duration: number, wanted = 60): Buckets {
  const end = Math.max(duration, 1);
  const minWidth = end / wanted;
  const power = 10 ** Math.floor(Math.log10(minWidth));
  const width = [1, 2, 5, 10].map((n) => n * power)
    .find((candidate) => candidate >= minWidth * 0.999) ?? 10 * power;
  // Extend the last bucket to cover the remaining time, because a separate,
  // shorter bucket would give a noisy rate.
  return { width, count: Math.max(1, Math.floor(end / width + 1e-9)), end };
}

/** Returns the index of the bucket for a time, clamped to the valid range. */
export const bucketAt = ({ width, count }: Buckets, time: number): number =>
  Math.min(count - 1, Math.max(0, Math.floor(time / width)));

/** Returns the width of a bucket, in ms. */
const lengthOf = ({ width, count, end }: Buckets, at: number): number =>
  at === count - 1 ? end - at * width : width;

/** Returns the midpoint of each bucket, in ms. */
export const middlesOf = (buckets: Buckets): number[] =>
  Array.from(
    { length: buckets.count },
    (_, i) => i * buckets.width + lengthOf(buckets, i) / 2,
  );

/** Returns the number of events per second in each bucket. */
export function ratesOf(
  buckets: Buckets,
  times: Iterable<number>,
  weight = 1,
): number[] {
  const counts = Array<number>(buckets.count).fill(0);
  for (const time of times) counts[bucketAt(buckets, time)] += weight;
  return counts.map((n, i) => n / lengthOf(buckets, i) * 1000);
}
