/**
 * Counts the requests that a node retried before the reply arrived.
 *
 * This analysis also runs for valid runs, so it needs to be fast. It therefore
 * pairs replies with requests only if enough requests were repeated.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { ARRIVED, type Messages, ROUNDING } from "./document.ts";
import { exchangesIn } from "./exchanges.ts";

/**
 * The minimum fraction of messages between servers that must be early retries
 * for a note to be shown.
 */
const MIN_SHARE = 0.05;

const MESSAGE_ID = /"msg_id":\d+,?/;
const SERVICE = /-(kv|tso)$/;

/** Requests that were repeated before the reply to an earlier copy arrived. */
export interface EarlyRetries {
  readonly count: number;
  /** The number of messages between servers. */
  readonly total: number;
  /** The longest round trip of a request that was repeated early, in ms. */
  readonly roundTrip: number;
}

/**
 * Counts the early retries of a run. Returns undefined if they make up less
 * than `MIN_SHARE` of the messages between servers, or if the journal contains
 * only a sample of the messages.
 */
export function findEarlyRetries(messages: Messages): EarlyRetries | undefined {
  const { names, from, to, bodies, sent, ended, fate } = messages;
  if (messages.sampling !== 1) return undefined;
  // Identical requests are not always retries, because different client
  // operations often read the same key or are forwarded with the same body.
  // Requests to a service and requests triggered by a client are therefore
  // not counted.
  const isService = names.map((name) => SERVICE.test(name));
  const betweenNodes: number[] = [];
  /** The copies of each message, keyed by sender, recipient and payload. */
  const copies = new Map<string, number[]>();
  const repetitions = new Set<number>();
  /** The time at which each node last got a request from a client. */
  const clientRequests = new Map<number, number>();
  let total = 0;
  for (let i = 0; i < messages.count; i++) {
    if (isClient(names[from[i]])) clientRequests.set(to[i], ended[i]);
    if (isClient(names[from[i]]) || isClient(names[to[i]])) continue;
    total++;
    if (isService[from[i]] || isService[to[i]]) continue;
    betweenNodes.push(i);
    if (!MESSAGE_ID.test(bodies[i])) continue;
    const payload = bodies[i].replace(MESSAGE_ID, "");
    const earlier = copies.getOrInsert(`${from[i]} ${to[i]} ${payload}`, []);
    const isForClient =
      Math.abs(sent[i] - (clientRequests.get(from[i]) ?? NaN)) <= ROUNDING;
    if (earlier.length > 0 && !isForClient) repetitions.add(i);
    earlier.push(i);
  }
  const minCount = Math.max(1, MIN_SHARE * total);
  if (repetitions.size < minCount) return undefined;

  const exchanges = exchangesIn(messages, betweenNodes);
  let count = 0;
  let roundTrip = 0;
  for (const group of copies.values()) {
    /** The round trip of the latest copy that was answered. */
    let trip: { start: number; end: number } | undefined;
    for (const copy of group.filter((i) => exchanges.isRequest(i))) {
      const start = sent[copy];
      if (
        repetitions.has(copy) && trip && trip.start < start && start < trip.end
      ) {
        count++;
        roundTrip = Math.max(roundTrip, trip.end - trip.start);
      }
      const reply = exchanges.repliesTo(copy).find((i) => fate[i] === ARRIVED);
      if (reply !== undefined) trip = { start, end: ended[reply] };
    }
  }
  return count < minCount ? undefined : { count, total, roundTrip };
}

/**
 * Returns a note about early retries, or undefined if there are too few to
 * report.
 */
export function describeEarlyRetries(
  messages: Messages,
  operationCount: number,
): string | undefined {
  const retries = findEarlyRetries(messages);
  if (retries === undefined) return undefined;
  const { count, total, roundTrip } = retries;
  const perOperation = (count / Math.max(1, operationCount)).toFixed(1);
  return `${count} of ${total} messages between servers (${perOperation} per ` +
    "operation) repeated a request whose reply had not arrived yet. The " +
    `slowest of those replies took ${Math.ceil(roundTrip)} ms.`;
}
