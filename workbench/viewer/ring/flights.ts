/**
 * Finds the messages that are in flight at a given time, fast enough to run on
 * every animation frame.
 *
 * @module
 */
import { isClient, median } from "@glomers/checkers/history";
import {
  ARRIVED,
  CUT_OFF,
  LOST,
  type Messages,
  UNDELIVERED,
  UNDER_WAY,
} from "@glomers/analysis";
import { Spans } from "../diagram/operations/spans.ts";
import { Queues } from "./queues.ts";

/**
 * A message in flight, as displayed in the ring (the circular view of the
 * cluster).
 */
export interface Flight {
  /** The index into the run's messages. */
  readonly message: number;
  /** The position, from 0 (sender) to 1 (receiver). */
  readonly share: number;
  /** Whether the message has already been lost at the displayed time. */
  readonly isLost: boolean;
  /** The progress of a lost message's fade-out, from 0 to 1. */
  readonly lost: number;
}

/**
 * The positions along a link, from 0 to 1, at which messages stop. A message
 * that the network drops stops at `LOST_AT`. A message that its receiver cannot
 * accept stops at `WAITS_AT`.
 */
export const LOST_AT = 0.45;
const WAITS_AT = 0.92;
/**
 * A message whose latency exceeds this multiple of the median is shown waiting
 * in front of its receiver.
 */
const WAIT_FACTOR = 8;

/** The maximum number of messages sampled to estimate the latency. */
const SAMPLE = 5000;

/**
 * Returns the median time that messages between servers spend on their links,
 * in ms.
 */
export function medianLatency(messages: Messages | undefined): number {
  if (messages === undefined) return 0;
  const { count, names, from, to, sent, fate } = messages;
  const queues = Queues.of(messages);
  const server = names.map((name) => !isClient(name));
  const flights: number[] = [];
  const every = Math.ceil(count / SAMPLE);
  for (let i = 0; i < count; i += every) {
    if (fate[i] === ARRIVED && server[from[i]] && server[to[i]]) {
      flights.push(queues.leftLinkAt(i) - sent[i]);
    }
  }
  return flights.length === 0 ? 0 : median(flights);
}

export class Flights {
  static readonly #cache = new WeakMap<Messages, Flights>();

  /** Returns the cached instance for these messages. */
  static of(messages: Messages): Flights {
    return Flights.#cache.getOrInsertComputed(
      messages,
      () => new Flights(messages),
    );
  }

  readonly #messages: Messages;
  /**
   * The time at which each message left its link, or Infinity if the run ended
   * first.
   */
  readonly #ends: Float64Array;
  readonly #spans: Spans;
  /** The duplicate deliveries, in send order. */
  readonly #copies: Messages["duplicates"];
  readonly #copySpans: Spans;
  /**
   * The typical latency in ms, assumed when a message's own latency is unknown.
   */
  readonly #usual: number;

  private constructor(messages: Messages) {
    const { sent, duplicates } = messages;
    this.#messages = messages;
    const queues = Queues.of(messages);
    this.#ends = sent.map((_, i) => queues.leftLinkAt(i))
      .map((at) => Number.isNaN(at) ? Infinity : at);
    this.#spans = new Spans(sent, this.#ends);
    this.#copies = duplicates.map(({ message, at }) => ({
      message,
      at: queues.joinedAt(message, at) ?? at,
    })).sort((a, b) => a.message - b.message);
    this.#copySpans = new Spans(
      Float64Array.from(this.#copies, ({ message }) => sent[message]),
      Float64Array.from(this.#copies, ({ at }) => at),
    );
    this.#usual = Math.max(medianLatency(messages), 1);
  }

  /**
   * Returns the messages that are in flight at the given time or were lost
   * shortly before it.
   *
   * @param linger The minimum virtual time (in ms) for which a message or its
   * loss stays visible. Without it, messages with zero latency would never
   * appear.
   */
  at(time: number, linger: number): Flight[] {
    const { sent, ended, fate } = this.#messages;
    const queues = Queues.of(this.#messages);
    const found: Flight[] = [];
    const usual = this.#usual;
    const addFlight = (message: number, end: number, isLost: boolean) => {
      const begin = sent[message];
      const until = Math.max(end, begin + linger);
      // Assume that a message with an unusually long latency spent most of that
      // time waiting for its receiver.
      const waits = end - begin > WAIT_FACTOR * usual;
      const flies = waits ? usual : until - begin;
      const isCut = isLost &&
        (fate[message] === LOST || fate[message] === CUT_OFF);
      // Until it is lost, the message moves at the usual speed.
      const gone = isCut ? begin + LOST_AT * flies : until;
      if (begin > time || gone + (isLost ? linger : 0) <= time) return;
      const progress = Math.min(1, (time - begin) / flies);
      const maxShare = !isLost
        ? waits ? WAITS_AT : 1
        : fate[message] === UNDELIVERED
        ? WAITS_AT
        // Estimate how far the message had traveled at the usual speed.
        : Math.min(WAITS_AT, Math.max(0.1, (end - begin) / usual));
      const isGone = isLost && time >= gone;
      found.push({
        message,
        share: isCut ? Math.min(LOST_AT, progress) : progress * maxShare,
        isLost: isGone,
        lost: isGone && linger > 0 ? (time - gone) / linger : 0,
      });
    };
    const view = { start: time - 2 * linger, end: time };
    this.#spans.visit(view, (i) => {
      const arrives = fate[i] === ARRIVED || fate[i] === UNDER_WAY ||
        queues.joinedAt(i, ended[i]) !== undefined;
      addFlight(i, this.#ends[i], !arrives);
    });
    this.#copySpans.visit(view, (i) => {
      const { message, at } = this.#copies[i];
      addFlight(message, at, false);
    });
    return found;
  }
}
