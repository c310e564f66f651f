/**
 * Lists the messages that each lane sent and received, in order. A lane's
 * received messages are sorted lazily, on first use.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { ARRIVED, type Messages } from "@glomers/analysis";

/** A run's messages, mapped to lanes. */
export interface Events {
  readonly messages: Messages;
  /**
   * The lane of each message's sender and receiver, or -1 if there is no lane.
   */
  readonly from: Int16Array;
  readonly to: Int16Array;
  /** The times at which each lane's node was killed, in ascending order. */
  readonly deaths: readonly (readonly number[])[];
  readonly duration: number;
}

export class LaneTraffic {
  static readonly #cache = new WeakMap<Events, LaneTraffic>();

  /** Returns the cached instance for these events. */
  static of(events: Events): LaneTraffic {
    return LaneTraffic.#cache.getOrInsertComputed(
      events,
      () => new LaneTraffic(events),
    );
  }

  readonly #events: Events;
  readonly #sent: Int32Array[];
  readonly #received: Int32Array[];
  readonly #isSorted: Uint8Array;

  private constructor(events: Events) {
    const { from, to, messages: { fate }, deaths } = events;
    this.#events = events;
    this.#sent = groupByLane(from, deaths.length);
    this.#received = groupByLane(
      to.map((lane, i) => fate[i] === ARRIVED ? lane : -1),
      deaths.length,
    );
    this.#isSorted = new Uint8Array(deaths.length);
  }

  /** Returns the messages that a lane sent, in send order. */
  sentBy(lane: number): Int32Array {
    return this.#sent[lane];
  }

  /** Returns the messages that a lane received, in arrival order. */
  receivedBy(lane: number): Int32Array {
    const received = this.#received[lane];
    if (this.#isSorted[lane] === 0) {
      const { ended } = this.#events.messages;
      received.sort((a, b) => ended[a] - ended[b] || a - b);
      this.#isSorted[lane] = 1;
    }
    return received;
  }

  /**
   * Returns up to `limit` messages that the sender of `message` received before
   * sending it, latest first. Messages received before the sender's last
   * restart are excluded.
   */
  receivedBefore(message: number, limit: number): number[] {
    const { from, deaths, messages: { sent, ended } } = this.#events;
    const lane = from[message];
    if (lane < 0) return [];
    const time = sent[message];
    const birth = deaths[lane].findLast((death) => death <= time) ?? -Infinity;
    const received = this.receivedBy(lane);
    const found: number[] = [];
    const arrived = countLeading(
      received.length,
      (i) => ended[received[i]] <= time,
    );
    for (let i = arrived - 1; i >= 0; i--) {
      if (found.length === limit || ended[received[i]] < birth) break;
      // Even if the timestamps are equal, a message with a higher index was
      // sent after `message` and cannot have caused it.
      if (received[i] < message) found.push(received[i]);
    }
    return found;
  }

  /**
   * Returns the index in {@linkcode sentBy} of the first message sent at or
   * after a time.
   */
  firstSent(lane: number, time: number): number {
    const { sent } = this.#events.messages;
    const outgoing = this.#sent[lane];
    return countLeading(outgoing.length, (i) => sent[outgoing[i]] < time);
  }
}

/** Groups message indexes by lane. */
function groupByLane(lanes: Int16Array, count: number): Int32Array[] {
  const sizes = new Uint32Array(count);
  for (const lane of lanes) if (lane >= 0) sizes[lane]++;
  const groups = Array.from(sizes, (size) => new Int32Array(size));
  const filled = new Uint32Array(count);
  lanes.forEach((lane, i) => {
    if (lane >= 0) groups[lane][filled[lane]++] = i;
  });
  return groups;
}
