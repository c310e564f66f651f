/** Looks up events in a list that is sorted by time. @module */
import { countLeading } from "@glomers/common";
import { ROUNDING } from "@glomers/analysis";

export interface TimelineItem {
  /** The time since the start of the run, in ms. */
  readonly time: number;
}

export const byTime = (a: TimelineItem, b: TimelineItem): number =>
  a.time - b.time;

/** Returns the number of events that have occurred by `time`. */
export function countUntil(
  events: readonly TimelineItem[],
  time: number,
): number {
  return countLeading(events.length, (i) => events[i].time <= time + ROUNDING);
}

/** Returns the last event that has occurred by `time`. */
export function latestAt<T extends TimelineItem>(
  events: readonly T[] | undefined,
  time: number,
): T | undefined {
  return events?.[countUntil(events, time) - 1];
}
