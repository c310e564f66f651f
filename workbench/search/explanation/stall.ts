/**
 * Finds the state in which a cluster got stuck, and what it keeps doing there.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type VariableChange } from "@glomers/cluster";
import { type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { abandonedRequests, unansweredRequests } from "./open_requests.ts";
import {
  finalChangesOf,
  overlaps,
  shapeOf,
  startsNode,
} from "./state_changes.ts";

/** The number of occurrences from which something counts as repeating. */
export const MIN_REPETITIONS = 3;
/** The largest number of repeating exchanges and of lasting changes to show. */
const MAX_SHOWN = 3;
/** The largest number of open requests of each kind to show. */
const MAX_OPEN = 2;

export interface Stall {
  /** All moments that the path needs to show the stall. */
  readonly moments: readonly Moment[];
  /** The changes in those moments whose results remain to the end of the run. */
  readonly finalChanges: ReadonlyMap<Moment, readonly VariableChange[]>;
  /** The requests to which no reply was sent. */
  readonly unanswered: ReadonlySet<Moment>;
  /** The messages without a response that were the last of their type on a link. */
  readonly abandoned: readonly Moment[];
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
        startsNode(later)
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
    .slice(0, MAX_SHOWN)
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
    .toSorted((a, b) => b.index - a.index).slice(0, MAX_SHOWN);

  const final = finalChangesOf(index.moments);
  const unanswered = unansweredRequests(index);
  const leavesMark = (moment: Moment) =>
    moment.time < halfway && final.has(moment);
  const abandoned = abandonedRequests(index, unanswered)
    .filter(({ origin }) => origin.time < halfway && survives(origin))
    .toSorted((a, b) =>
      Number(final.has(b.origin)) - Number(final.has(a.origin))
    )
    .slice(0, MAX_OPEN);
  // A node accepted these requests, but they keep repeating or got no reply.
  const accepted = [
    ...repeating.flatMap((repetition) =>
      requests.find((request) =>
        leavesMark(request) &&
        request.message?.type === repetition.message?.type &&
        index.payloadOf(request) === index.payloadOf(repetition)
      ) ?? []
    ).slice(0, MAX_OPEN),
    ...unanswered.values().filter((request) =>
      isClient(request.message?.src ?? "") && leavesMark(request)
    ).take(1),
  ];
  const changing = [
    // A message that waited for the disk was prepared in an earlier moment.
    ...abandoned.flatMap(({ origin }) =>
      origin.trigger !== "disk" ? [origin] : [
        ...index.moments.slice(0, origin.index).filter((moment) =>
          moment.node === origin.node && final.has(moment)
        ).slice(-1),
        origin,
      ]
    ),
    ...accepted,
    ...lastChanges.filter(survives).slice(0, MAX_SHOWN),
  ];
  return {
    moments: [
      ...changing,
      ...abandoned.flatMap((
        { request, lostResponses },
      ) => [request, ...lostResponses]),
      ...accepted.flatMap((request) => undoingOf(request, index) ?? []),
      ...repeating,
      ...ceased,
    ],
    finalChanges: new Map(
      changing.flatMap((moment) => index.copiesOf(moment)).map((
        moment,
      ) => [moment, final.get(moment) ?? []]),
    ),
    unanswered,
    abandoned: abandoned.map(({ request }) => request),
    repeating,
    ceased,
  };
}

/** Returns the first moment that replaced or removed data that a request added. */
function undoingOf(request: Moment, index: MessageIndex): Moment | undefined {
  const added = index.changesIn(request).filter(({ before }) =>
    before === undefined
  );
  return index.moments.slice(request.index + 1).find((later) =>
    later.node === request.node &&
    index.changesIn(later).some(({ path, before }) =>
      before !== undefined &&
      added.some((change) => overlaps(change.path, path))
    )
  );
}
