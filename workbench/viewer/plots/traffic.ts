/**
 * Computes message rates between servers by type, and the load on each server.
 *
 * @module
 */
import { ARRIVED, type Messages, type RunDocument } from "@glomers/analysis";
import { isClient } from "@glomers/checkers/history";
import { type Buckets, ratesOf } from "./buckets.ts";

/** The traffic of one message type between servers. */
export interface MessageStream {
  readonly type: string;
  readonly count: number;
  /** Messages per second in each bucket. */
  readonly rates: readonly number[];
}

/**
 * Returns one flag per message, which is 1 if the message is between two
 * servers and 0 if it involves a client.
 */
function betweenServers({ names, from, to, count }: Messages): Uint8Array {
  const isServer = names.map((name) => !isClient(name));
  return Uint8Array.from(
    { length: count },
    (_, i) => isServer[from[i]] && isServer[to[i]] ? 1 : 0,
  );
}

/**
 * Groups the messages between servers by type, most frequent first.
 *
 * @param maxStreams The maximum number of groups. If there are more types than
 * this, the rarest types are combined into the last group.
 */
export function streamsOf(
  messages: Messages,
  buckets: Buckets,
  maxStreams = 6,
): MessageStream[] {
  const { types, type, sent, sampling } = messages;
  const times = new Map<number, number[]>();
  betweenServers(messages).forEach((isBetweenServers, i) => {
    if (isBetweenServers) times.getOrInsert(type[i], []).push(sent[i]);
  });
  const sorted = [...times].toSorted(([, a], [, b]) => b.length - a.length);
  const named = sorted.length > maxStreams
    ? sorted.slice(0, maxStreams - 1)
    : sorted;
  const others = sorted.slice(named.length);
  const rest = others.flatMap(([, sendTimes]) => sendTimes);
  const stream = (type: string, times: readonly number[]): MessageStream => ({
    type,
    count: times.length * sampling,
    rates: ratesOf(buckets, times, sampling),
  });
  return [
    ...named.map(([at, sendTimes]) =>
      stream(types[at] || "no type", sendTimes)
    ),
    ...rest.length > 0 ? [stream(`${others.length} other types`, rest)] : [],
  ];
}

/** The message counts of one server. */
export interface Load {
  readonly name: string;
  readonly isService: boolean;
  /** Messages sent to other servers. */
  readonly sent: number;
  /** Messages received from other servers, including duplicates. */
  readonly received: number;
  /** Messages exchanged with clients. */
  readonly withClients: number;
  /**
   * Messages sent and received per second, including messages exchanged with
   * clients.
   */
  readonly perSecond: number;
  /** This server's fraction of the total load, from 0 to 1. */
  readonly share: number;
}

/** Returns the load of each server, busiest first. */
export function loadsOf(
  { nodes, services, duration }: RunDocument,
  messages: Messages,
): Load[] {
  const { names, from, to, fate, duplicates, sampling, count } = messages;
  const empty = () => new Float64Array(names.length);
  const [sent, received, withClients] = [empty(), empty(), empty()];
  const isInner = betweenServers(messages);
  const arrives = (i: number) => {
    if (isInner[i]) received[to[i]] += sampling;
    else withClients[to[i]]++;
  };
  for (let i = 0; i < count; i++) {
    if (isInner[i]) sent[from[i]] += sampling;
    else withClients[from[i]]++;
    if (fate[i] === ARRIVED) arrives(i);
  }
  for (const { message } of duplicates) arrives(message);
  const at = new Map(names.map((name, i) => [name, i]));
  const rows = [...nodes, ...services].map((name, i) => {
    const index = at.get(name);
    const of = (counts: Float64Array) =>
      index === undefined ? 0 : counts[index];
    return {
      name,
      isService: i >= nodes.length,
      sent: of(sent),
      received: of(received),
      withClients: of(withClients),
    };
  });
  const total = (row: typeof rows[number]) =>
    row.sent + row.received + row.withClients;
  const grandTotal = rows.reduce((sum, row) => sum + total(row), 0);
  const length = Math.max(duration, 1) / 1000;
  return rows.map((row) => ({
    ...row,
    perSecond: total(row) / length,
    share: grandTotal === 0 ? 0 : total(row) / grandTotal,
  })).toSorted((a, b) => b.perSecond - a.perSecond);
}
