/**
 * Lists the times of a run's events, for stepping through the run.
 *
 * @module
 */
import { type Messages, type RunDocument } from "@glomers/analysis";
import { lowerBound } from "../diagram/operations/spans.ts";

/** The interval in ms within which events are treated as simultaneous. */
const TOLERANCE = 1e-3;

/**
 * Returns the times of all events, in ascending order. Operation times and
 * message times are rounded differently, so each group of nearly equal times is
 * replaced by the latest time in the group.
 */
export function momentsOf({ messages, ...run }: RunDocument): Float64Array {
  const others = [...run.operations, ...run.faults].flatMap((
    { start, end = NaN },
  ) => [start, end]);
  const { sent, ended, duplicates } = messages ?? noMessages;
  const times = new Float64Array(
    sent.length + ended.length + duplicates.length + others.length,
  );
  times.set(sent);
  times.set(ended, sent.length);
  times.set(duplicates.map(({ at }) => at), 2 * sent.length);
  times.set(others, 2 * sent.length + duplicates.length);
  // Missing end times are NaN, which sorts last.
  times.sort();
  let [count, first] = [0, -Infinity];
  for (const at of times) {
    if (Number.isNaN(at)) break;
    if (at - first > TOLERANCE) [count, first] = [count + 1, at];
    times[count - 1] = at;
  }
  return times.slice(0, count);
}

const none = new Float64Array();
const noMessages: Pick<Messages, "sent" | "ended" | "duplicates"> = {
  sent: none,
  ended: none,
  duplicates: [],
};

/** Returns the time of the next or previous event. */
export function step(
  moments: Float64Array,
  time: number,
  direction: -1 | 1,
): number {
  return direction === 1
    ? moments[lowerBound(moments, time, true)] ?? time
    : moments[lowerBound(moments, time) - 1] ?? 0;
}
