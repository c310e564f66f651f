/**
 * Detects late messages. A message is late if its latency was much higher than
 * that of other messages, or if it reached a client that was no longer waiting
 * for a reply.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { countLeading } from "@glomers/common";
import { ARRIVED, ROUNDING, type RunDocument } from "@glomers/analysis";

/**
 * A message is late if its latency exceeds both `MEDIAN_FACTOR` times the
 * median latency and the `QUANTILE` quantile of all latencies.
 */
const [MEDIAN_FACTOR, QUANTILE] = [3, 0.99];
/** The latency in ms below which a message is never considered slow. */
const MIN_LATE_LATENCY = 1;
/** The number of messages sampled to estimate the median and the quantile. */
const SAMPLE = 5000;
/** Returns a mask with 1 for each message that arrived late. */
export function findLateMessages(
  { messages, clients, operations, duration }: RunDocument,
) {
  if (messages === undefined) return new Uint8Array();
  const { count, names, from, to, sent, ended, fate } = messages;
  const isOutside = names.map(isClient);
  const latencies: number[] = [];
  const every = Math.max(1, Math.floor(count / SAMPLE));
  for (let i = 0; i < count; i += every) {
    if (fate[i] === ARRIVED && !isOutside[from[i]] && !isOutside[to[i]]) {
      latencies.push(ended[i] - sent[i]);
    }
  }
  latencies.sort((a, b) => a - b);
  const quantile = (share: number) =>
    latencies[Math.floor(share * (latencies.length - 1))] ?? 0;
  const limit = Math.max(
    MIN_LATE_LATENCY,
    MEDIAN_FACTOR * quantile(0.5),
    quantile(QUANTILE),
  );
  const clientOf = new Map(
    clients.flatMap(({ ids }, i) => ids.map((id) => [id, i] as const)),
  );
  const intervals: [number, number][][] = clients.map(() => []);
  for (const { client, start, end = duration } of operations) {
    intervals[client]?.push([start, end]);
  }
  const late = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    if (fate[i] !== ARRIVED) continue;
    const client = isOutside[to[i]] ? clientOf.get(names[to[i]]) : undefined;
    const isLate = client === undefined
      ? ended[i] - sent[i] > limit
      : !isAwaited(intervals[client], ended[i]);
    if (isLate) late[i] = 1;
  }
  return late;
}

/** Returns whether one of the client's operations is in progress at `time`. */
function isAwaited(
  intervals: readonly [number, number][],
  time: number,
): boolean {
  const begun = countLeading(
    intervals.length,
    (i) => intervals[i][0] <= time + ROUNDING,
  );
  return begun > 0 && intervals[begun - 1][1] >= time - ROUNDING;
}
