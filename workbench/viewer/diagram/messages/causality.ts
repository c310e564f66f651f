/**
 * Computes the happened-before relation (Lamport, "Time, Clocks, and the
 * Ordering of Events in a Distributed System", 1978).
 *
 * An event precedes all later events of the same incarnation, and the sending
 * of a message precedes its arrival. A kill breaks the chain, because the node
 * loses its state.
 *
 * @module
 */
import { ARRIVED } from "@glomers/analysis";
import { type Events, LaneTraffic } from "./lane_traffic.ts";

/** A point in the diagram: a lane and a time. */
export interface LanePoint {
  readonly lane: number;
  readonly time: number;
}

/** The highlighted messages and lane segments. Everything else is dimmed. */
export interface Highlight {
  /** A mask with 1 for each highlighted message. */
  readonly messages: Uint8Array;
  /** The highlighted time spans of each lane. */
  readonly lanes: readonly (readonly Span[])[];
}

export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Returns the causal future of a point, including the point. */
export function future(events: Events, { lane, time }: LanePoint): Highlight {
  const { messages: { count, sent, ended, fate }, from, to } = events;
  const reachability = new Reachability(events);
  const found = new Uint8Array(count);
  reachability.reachFrom(lane, time);
  // Iterating in send order ensures that each message is visited before the
  // messages that it caused.
  for (let i = 0; i < count; i++) {
    if (from[i] < 0 || !reachability.isReached(from[i], sent[i])) continue;
    found[i] = 1;
    if (fate[i] === ARRIVED && to[i] >= 0) {
      reachability.reachFrom(to[i], ended[i]);
    }
  }
  return { messages: found, lanes: reachability.spans() };
}

/** Returns the causal past of a point, including the point. */
export function past(events: Events, { lane, time }: LanePoint): Highlight {
  const { messages: { count, sent, ended, fate }, from, to } = events;
  const reachability = new Reachability(events);
  const found = new Uint8Array(count);
  reachability.reachUntil(lane, time);
  const arrivals = Array.from({ length: count }, (_, i) => i)
    .filter((i) => fate[i] === ARRIVED && to[i] >= 0)
    .sort((a, b) => ended[b] - ended[a] || b - a);
  for (const i of arrivals) {
    if (!reachability.isReached(to[i], ended[i])) continue;
    found[i] = 1;
    if (from[i] >= 0) reachability.reachUntil(from[i], sent[i]);
  }
  return { messages: found, lanes: reachability.spans() };
}

/** Returns the union of the past of `start` and the future of `end`. */
export function cone(
  events: Events,
  start: LanePoint,
  end: LanePoint,
): Highlight {
  const [before, after] = [past(events, start), future(events, end)];
  return {
    messages: before.messages.map((bit, i) => bit | after.messages[i]),
    lanes: before.lanes.map((spans, lane) => [...spans, ...after.lanes[lane]]),
  };
}

/** Tracks the causally connected time span of each node incarnation. */
export class Reachability {
  readonly #deaths: Events["deaths"];
  readonly #duration: number;
  readonly #reached: (Span | undefined)[][];

  constructor({ deaths, duration }: Events) {
    this.#deaths = deaths;
    this.#duration = duration;
    this.#reached = deaths.map((kills) => kills.map(() => undefined));
  }

  #incarnationAt(lane: number, time: number): number {
    const later = this.#deaths[lane].findIndex((death) => death > time);
    return later === -1 ? this.#deaths[lane].length : later;
  }

  reachFrom(lane: number, time: number): void {
    const incarnation = this.#incarnationAt(lane, time);
    const before = this.#reached[lane][incarnation];
    const end = this.#deaths[lane][incarnation] ??
      Math.max(time, this.#duration);
    const start = Math.min(time, before?.start ?? Infinity);
    this.#reached[lane][incarnation] = { start, end };
  }

  reachUntil(lane: number, time: number): void {
    const incarnation = this.#incarnationAt(lane, time);
    const before = this.#reached[lane][incarnation];
    const start = incarnation === 0 ? 0 : this.#deaths[lane][incarnation - 1];
    const end = Math.max(time, before?.end ?? -Infinity);
    this.#reached[lane][incarnation] = { start, end };
  }

  isReached(lane: number, time: number): boolean {
    const span = this.#reached[lane][this.#incarnationAt(lane, time)];
    return span !== undefined && span.start <= time && time <= span.end;
  }

  spans(): Span[][] {
    return this.#reached.map((spans) =>
      spans.filter((span) => span !== undefined)
    );
  }
}

/**
 * Returns the last message that the sender of `message` received before it sent
 * `message`.
 */
export const causeOf = (events: Events, message: number): number | undefined =>
  LaneTraffic.of(events).receivedBefore(message, 1)[0];

/**
 * Returns the messages that the receiver of `message` sent after receiving it
 * and before receiving the next message.
 */
export function effectsOf(events: Events, message: number): number[] {
  const { messages: { sent, ended, fate }, to } = events;
  const lane = to[message];
  if (fate[message] !== ARRIVED || lane < 0) return [];
  const traffic = LaneTraffic.of(events);
  const outgoing = traffic.sentBy(lane);
  const effects: number[] = [];
  for (
    let i = traffic.firstSent(lane, ended[message]);
    i < outgoing.length;
    i++
  ) {
    if (causeOf(events, outgoing[i]) === message) effects.push(outgoing[i]);
    else if (sent[outgoing[i]] > ended[message]) break;
  }
  return effects;
}
