/**
 * Measures how far polls lag behind sends.
 *
 * @module
 */

import { type Op } from "../../history/history.ts";
import { countLeading, type Integer } from "@glomers/common";
import { Status } from "../../findings/anomalies.ts";
import { assigns, type Logs, NONE } from "./logs.ts";

/**
 * The largest lag of any poll, with the client (`process`) and key for which it
 * was measured. Times are in seconds.
 */
export interface Lag {
  readonly lag: number;
  /** The time at which the poll began, measured from the start of the run. */
  readonly time: number;
  readonly process?: Op["process"];
  readonly key?: string;
}

/**
 * Finds the poll with the largest lag. The lag of a poll is the age, when the
 * poll began, of the oldest message that the client has still not seen after
 * the poll. Age is measured from the time at which the message was first known
 * to exist. If several consecutive polls return nothing new for a key, the last
 * of them has the largest lag, so only that poll is examined.
 */
export function worstLag(logs: Logs): Lag {
  const growth = logs.keys.map((): Growth => ({ offsets: [], times: [] }));
  for (const event of logs.events.view()) {
    if (event >= 0) continue;
    const call = logs.calls[~event];
    if (call.status === Status.fail) continue;
    for (let r = call.firstRun; r < call.endRun; r++) {
      const { offsets, times } = growth[logs.runKey.at(r)];
      if (!(logs.runEnd.at(r) > (offsets.at(-1) ?? -Infinity))) continue;
      offsets.push(logs.runEnd.at(r));
      times.push(call.op.time);
    }
  }

  let worst: Lag = { lag: 0, time: 0 };
  const consumers = new Map<Op["process"], Consumer>();
  const measure = (
    process: Op["process"],
    { lastPoll }: Consumer,
    key: number,
    { until }: Place,
  ) => {
    const lag = (lastPoll - until) / 1e9;
    if (lag <= worst.lag) return;
    worst = { lag, time: lastPoll / 1e9, process, key: logs.keys[key] };
  };
  for (const event of logs.events.view()) {
    if (event >= 0) continue;
    const call = logs.calls[~event];
    if (call.status !== Status.ok) continue;
    const { process, f } = call.op;
    if (f === "send") continue;
    const consumer = consumers.getOrInsertComputed(process, () => ({
      places: new Map(),
      lastPoll: -Infinity,
    }));
    const { places } = consumer;
    if (assigns(f)) {
      const { value } = call.op;
      const assigned = new Set(
        (Array.isArray(value) ? value : []).map((key) => logs.find(`${key}`)),
      );
      for (const [key, place] of places) {
        measure(process, consumer, key, place);
        if (!assigned.has(key)) places.delete(key);
      }
      // Reset the time of the last poll, so that polls made before this
      // assignment do not count as lagging on the newly assigned keys.
      consumer.lastPoll = -Infinity;
      for (const key of assigned) {
        if (f !== "assign" || key === NONE || places.has(key)) continue;
        places.set(key, { offset: NONE, until: overtaken(growth[key], NONE) });
      }
    } else {
      for (let r = call.firstRun; r < call.endRun; r++) {
        const key = logs.runKey.at(r);
        const offset = logs.runEnd.at(r);
        const place = places.get(key);
        if (!(offset > (place?.offset ?? -Infinity))) continue;
        if (place) measure(process, consumer, key, place);
        places.set(key, { offset, until: overtaken(growth[key], offset) });
      }
      consumer.lastPoll = call.invocation.time;
    }
  }
  for (const [process, consumer] of consumers) {
    for (const [key, place] of consumer.places) {
      measure(process, consumer, key, place);
    }
  }
  return worst;
}

/** The highest known offset of a log over time. Both lists are ascending. */
interface Growth {
  readonly offsets: Integer[];
  readonly times: number[];
}

interface Place {
  /** The highest offset that the client has seen for the key. */
  readonly offset: Integer;
  /** The earliest time at which a higher offset was known to be in use. */
  readonly until: number;
}

interface Consumer {
  readonly places: Map<number, Place>;
  /** The time at which the last poll began. */
  lastPoll: number;
}

/** Returns the time at which an offset stopped being the highest in its log. */
function overtaken({ offsets, times }: Growth, offset: Integer): number {
  const first = countLeading(offsets.length, (i) => offsets[i] <= offset);
  return times[first] ?? Infinity;
}
