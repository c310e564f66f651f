/** Chooses the Kafka key whose log the picture shows. @module */
import { type RunDocument } from "@glomers/analysis";
import { type KeyLog } from "../../workloads/kafka.ts";

/** A key that is shown until the given time, in ms. */
export interface Turn {
  readonly log: KeyLog;
  readonly until: number;
}

/** The number of upcoming sends among which the busiest key is chosen. */
const LOOKAHEAD = 32;

/**
 * Returns the keys to show, in chronological order. The workload retires a key
 * after a number of sends, so the busiest key is shown until its last send and
 * is then replaced by the busiest key at that time.
 */
export function turnsOf(run: RunDocument, logs: readonly KeyLog[]): Turn[] {
  const sends = logs.flatMap((log) =>
    log.rows.flatMap(({ sent }) =>
      sent === undefined ? [] : [{ log, time: run.operations[sent].start }]
    )
  ).sort((a, b) => a.time - b.time);
  const turns: Turn[] = [];
  let next = 0;
  while (next < sends.length) {
    const upcoming = sends.slice(next, next + LOOKAHEAD);
    // Do not switch to another key for only the last few sends of the run.
    if (turns.length > 0 && upcoming.length < LOOKAHEAD) break;
    const [[log]] = [...Map.groupBy(upcoming, ({ log }) => log)]
      .sort(([, a], [, b]) => b.length - a.length);
    next = sends.findLastIndex((send) => send.log === log) + 1;
    turns.push({ log, until: sends[next]?.time ?? Infinity });
  }
  return turns;
}
