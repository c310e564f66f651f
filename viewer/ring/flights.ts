/**
 * The messages that are under way at a moment, found among all of a run fast
 * enough to be drawn with each of the screen's frames.
 *
 * @module
 */
import { median } from "../../checkers/result.ts";
import {
  ARRIVED,
  CUT_OFF,
  LOST,
  type Messages,
  UNDELIVERED,
  UNDER_WAY,
} from "../run/document.ts";
import { isClient } from "../run/recording.ts";
import { Spans } from "../diagram/operations/spans.ts";

/** A message on its way, as it is seen. */
export interface Flight {
  /** Position among the run's messages. */
  readonly message: number;
  /** From 0, where it was sent, to 1, where it arrives. */
  readonly share: number;
  /** Whether it gets no further than here. */
  readonly isLost: boolean;
  /** How much of the time for which one sees where it got lost is over. */
  readonly lost: number;
}

/** How far those get that the network loses, and those that nobody takes. */
export const LOST_AT = 0.45;
const WAITS_AT = 0.92;
/** Who takes so many times as long as others waits for most of it. */
const LONG = 8;

/** Of more than so many messages, some tell how long they all take. */
const SAMPLE = 5000;

/** How long messages between servers take, in the median, in ms. */
export function flightOf(messages: Messages | undefined): number {
  if (messages === undefined) return 0;
  const { count, names, from, to, sent, ended, fate } = messages;
  const server = names.map((name) => !isClient(name));
  const flights: number[] = [];
  const every = Math.ceil(count / SAMPLE);
  for (let i = 0; i < count; i += every) {
    if (fate[i] === ARRIVED && server[from[i]] && server[to[i]]) {
      flights.push(ended[i] - sent[i]);
    }
  }
  return flights.length === 0 ? 0 : median(flights);
}

export class Flights {
  static readonly #known = new WeakMap<Messages, Flights>();

  /** Of the same messages always the same. */
  static of(messages: Messages): Flights {
    return Flights.#known.getOrInsertComputed(
      messages,
      () => new Flights(messages),
    );
  }

  readonly #messages: Messages;
  /** When each is no longer under way; Infinity if the run ends before. */
  readonly #ends: Float64Array;
  readonly #spans: Spans;
  /** Further arrivals, by when they were sent. */
  readonly #copies: Messages["duplicates"];
  readonly #copySpans: Spans;
  /** How long one takes of which nothing else is known, in ms. */
  readonly #usual: number;

  private constructor(messages: Messages) {
    const { sent, ended, duplicates } = messages;
    this.#messages = messages;
    this.#ends = ended.map((at) => Number.isNaN(at) ? Infinity : at);
    this.#spans = new Spans(sent, this.#ends);
    this.#copies = duplicates.toSorted((a, b) => a.message - b.message);
    this.#copySpans = new Spans(
      Float64Array.from(this.#copies, ({ message }) => sent[message]),
      Float64Array.from(this.#copies, ({ at }) => at),
    );
    this.#usual = Math.max(flightOf(messages), 1);
  }

  /**
   * What is seen under way at a moment, and where what is lost has just ended.
   *
   * @param linger so long, in virtual ms, a message is seen at least, and the
   * place where one was lost: without latency there would be nothing to see
   */
  at(time: number, linger: number): Flight[] {
    const { sent, fate } = this.#messages;
    const found: Flight[] = [];
    const usual = this.#usual;
    const see = (message: number, end: number, isLost: boolean) => {
      const begin = sent[message];
      const until = Math.max(end, begin + linger);
      // It does not take so long to fly: it waits for its receiver.
      const waits = end - begin > LONG * usual;
      const flies = waits ? usual : until - begin;
      const isCut = isLost &&
        (fate[message] === LOST || fate[message] === CUT_OFF);
      // Until then it is as fast as others.
      const gone = isCut ? begin + LOST_AT * flies : until;
      if (begin > time || gone + (isLost ? linger : 0) <= time) return;
      const progress = Math.min(1, (time - begin) / flies);
      const most = !isLost
        ? waits ? WAITS_AT : 1
        : fate[message] === UNDELIVERED
        ? WAITS_AT
        // It had not come further, if it was as fast as others.
        : Math.min(WAITS_AT, Math.max(0.1, (end - begin) / usual));
      const isGone = isLost && time >= gone;
      found.push({
        message,
        share: isCut ? Math.min(LOST_AT, progress) : progress * most,
        isLost: isGone,
        lost: isGone && linger > 0 ? (time - gone) / linger : 0,
      });
    };
    const view = { start: time - 2 * linger, end: time };
    this.#spans.visit(view, (i) => {
      const arrives = fate[i] === ARRIVED || fate[i] === UNDER_WAY;
      see(i, this.#ends[i], !arrives);
    });
    this.#copySpans.visit(view, (i) => {
      const { message, at } = this.#copies[i];
      see(message, at, false);
    });
    return found;
  }
}
