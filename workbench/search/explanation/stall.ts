/**
 * Finds the state in which a cluster got stuck, and what it keeps doing there.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { shapeOf } from "./state_changes.ts";

/** The number of occurrences from which something counts as repeating. */
export const MIN_REPETITIONS = 3;
/** The largest number of repeating exchanges and of lasting changes to show. */
const MAX_SHOWN = 3;

export interface Stall {
  /** The last changes on each node, apart from those that keep recurring. */
  readonly lastChanges: readonly Moment[];
  /** An early instance of each exchange that continues to the end. */
  readonly repeating: readonly Moment[];
  /** The last instance of each frequent request that a node stopped sending. */
  readonly ceased: readonly Moment[];
}

/** @param since the time at which the last fault ended, in ms */
export function stallOf(index: MessageIndex, since: number): Stall {
  const halfway = (since + (index.moments.at(-1)?.time ?? since)) / 2;
  const keepsRecurring = (moments: readonly Moment[]) =>
    moments.filter(({ time }) => time >= since).length >= MIN_REPETITIONS &&
    moments.some(({ time }) => time >= halfway);

  const byVariable = new Map<string, Moment[]>();
  for (const moment of index.moments) {
    for (const shape of new Set(index.changesIn(moment).map(shapeOf))) {
      byVariable.getOrInsert(`${moment.node} ${shape}`, []).push(moment);
    }
  }
  const lasting = [...byVariable.values()].filter((moments) =>
    !keepsRecurring(moments)
  )
    .flatMap((moments) => moments.slice(-1)).toSorted((a, b) =>
      b.index - a.index
    );
  const lastChanges = [...Map.groupBy(lasting, ({ node }) => node).values()]
    .map(([last]) => last);
  const survives = ({ node, index: position }: Moment) =>
    !index.moments.slice(position + 1)
      .some((later) =>
        later.node === node &&
        later.steps.some(({ event }) => event === "start")
      );

  const requests = index.moments.filter(({ message }) =>
    message && !isClient(message.src) && !isClient(message.dest) &&
    !index.requestOf(message)
  );
  const byKind = Map.groupBy(
    requests,
    (request) =>
      index.exchangeOf(request).map(({ message }) => message?.type).join(),
  );
  // The exchanges that began last are the least likely to be normal operation.
  const repeating = [...byKind.values()].filter(keepsRecurring).toReversed()
    .map((moments) => {
      const contentOf = (request: Moment) =>
        index.exchangeOf(request).map((part) => index.contentOf(part)).join();
      const late = moments.filter(({ time }) => time >= since);
      const identical = [...Map.groupBy(late, contentOf).values()].find(
        keepsRecurring,
      );
      return (identical ?? late)[0];
    });
  const bySender = Map.groupBy(
    requests,
    ({ message }) => `${message?.src} ${message?.type}`,
  );
  const ceased = [...bySender.values()].filter(({ length }) =>
    length > MIN_REPETITIONS
  )
    .flatMap((moments) => moments.slice(-1)).filter(({ time }) =>
      time < halfway
    )
    .filter(({ message: last }) =>
      last &&
      !index.record.messages.slice(last.id + 1).some(({ src, type }) =>
        src === last.src && type === last.type
      )
    )
    .toSorted((a, b) => b.index - a.index);
  return {
    ceased: ceased.slice(0, MAX_SHOWN),
    lastChanges: lastChanges.filter(survives).slice(0, MAX_SHOWN),
    repeating: repeating.slice(0, MAX_SHOWN),
  };
}
