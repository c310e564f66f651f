/**
 * Counts the requests that a node retried before the reply arrived.
 *
 * This runs for valid runs too, so it scans the bodies instead of parsing them.
 *
 * @module
 */
import { ARRIVED, type Messages, ROUNDING } from "../run/document.ts";
import { isClient } from "../run/recording.ts";

/**
 * The minimum fraction of messages between servers that must be early retries
 * for a note to be shown.
 */
const MIN_SHARE = 0.05;

const MESSAGE_ID = /"msg_id":(\d+),?/;
const IN_REPLY_TO = /"in_reply_to":(\d+)/;

/** Requests that were repeated before the reply to an earlier copy arrived. */
export interface EarlyRetries {
  readonly count: number;
  /** The number of messages between servers. */
  readonly total: number;
  /** The longest round trip of a request that was repeated early, in ms. */
  readonly roundTrip: number;
}

/**
 * Counts the early retries of a run. Returns undefined if there are few or if
 * the journal is sampled.
 */
export function findEarlyRetries(messages: Messages): EarlyRetries | undefined {
  const { count: length, names, from, to, bodies, sent, ended } = messages;
  if (messages.sampling !== 1) return undefined;
  const replyTimes = replyTimesOf(messages);
  /** The latest answered copy of each request, by link and payload. */
  const answered = new Map<string, number>();
  /** The time at which each node last got a request from a client. */
  const clientRequests = new Map<number, number>();
  let count = 0;
  let total = 0;
  let roundTrip = 0;
  for (let i = 0; i < length; i++) {
    if (isClient(names[from[i]])) clientRequests.set(to[i], ended[i]);
    if (isClient(names[from[i]]) || isClient(names[to[i]])) continue;
    total++;
    if (!MESSAGE_ID.test(bodies[i]) || IN_REPLY_TO.test(bodies[i])) continue;
    // Different operations often read the same key, or forward equal requests.
    const isForClient =
      Math.abs(sent[i] - (clientRequests.get(from[i]) ?? NaN)) <= ROUNDING;
    const isToService = SERVICE.test(names[to[i]]);
    const request = `${from[i]} ${to[i]} ${bodies[i].replace(MESSAGE_ID, "")}`;
    const earlier = answered.get(request);
    if (
      earlier !== undefined && sent[earlier] < sent[i] &&
      sent[i] < replyTimes[earlier] && !isForClient && !isToService
    ) {
      count++;
      roundTrip = Math.max(roundTrip, replyTimes[earlier] - sent[earlier]);
    }
    if (!Number.isNaN(replyTimes[i])) answered.set(request, i);
  }
  return count === 0 || count < MIN_SHARE * total
    ? undefined
    : { count, total, roundTrip };
}

const SERVICE = /-(kv|tso)$/;

/** Returns the time at which each message's reply arrived, or NaN. */
function replyTimesOf(messages: Messages): Float64Array {
  const { count, from, to, bodies, ended, fate } = messages;
  const times = new Float64Array(count).fill(NaN);
  const requests = new Map<string, number>();
  for (let i = 0; i < count; i++) {
    if (fate[i] !== ARRIVED) continue;
    const [, replyTo] = IN_REPLY_TO.exec(bodies[i]) ?? [];
    if (replyTo === undefined) {
      const [, id] = MESSAGE_ID.exec(bodies[i]) ?? [];
      if (id !== undefined) requests.set(`${from[i]} ${to[i]} ${id}`, i);
      continue;
    }
    const request = requests.get(`${to[i]} ${from[i]} ${replyTo}`);
    if (request !== undefined && Number.isNaN(times[request])) {
      times[request] = ended[i];
    }
  }
  return times;
}

/** Returns a note about early retries, or undefined if there are few. */
export function describeEarlyRetries(
  messages: Messages,
  operationCount: number,
): string | undefined {
  const retries = findEarlyRetries(messages);
  if (retries === undefined) return undefined;
  const { count, total, roundTrip } = retries;
  const perOperation = (count / Math.max(1, operationCount)).toFixed(1);
  return `${count} of ${total} messages between servers (${perOperation} per ` +
    "operation) repeated a request whose reply was still to come. If they are " +
    `retries, use a timeout above the round trip of ${
      Math.ceil(roundTrip)
    } ms.`;
}
