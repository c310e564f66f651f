/**
 * An index that quickly finds the messages in a time range, even in a run with
 * hundreds of thousands of messages. It also computes the message density,
 * which is plotted when there are too many messages to draw.
 *
 * @module
 */
import { type Messages } from "@glomers/analysis";
import { type Lanes } from "../lanes.ts";
import { Spans } from "../operations/spans.ts";
import { type View } from "../view.ts";

/** The messages to draw. */
export interface VisibleMessages {
  /** The highlighted messages, or a sample of them. */
  readonly lit: readonly number[];
  /** The dimmed messages, or a sample of them. */
  readonly dimmed: readonly number[];
  /** Whether there are too many messages to draw individually. */
  readonly isCrowded: boolean;
}

export class MessageTimeIndex {
  /**
   * The lane of each message's sender and receiver, or -1 if there is no lane.
   */
  readonly from: Int16Array;
  readonly to: Int16Array;
  readonly #spans: Spans;
  readonly #laneCount: number;

  constructor(readonly messages: Messages, lanes: Lanes) {
    const { count, names, from, to, sent, ended } = messages;
    const laneOf = Int16Array.from(names, (name) => lanes.byId.get(name) ?? -1);
    this.from = new Int16Array(count);
    this.to = new Int16Array(count);
    this.#laneCount = lanes.all.length;
    this.#spans = new Spans(sent, ended);
    for (let i = 0; i < count; i++) {
      this.from[i] = laneOf[from[i]];
      this.to[i] = laneOf[to[i]];
    }
  }

  /** Visits the messages that are in flight during a time range. */
  visit(view: View, callback: (message: number) => void): void {
    this.#spans.visit(view, callback);
  }

  /**
   * Selects the messages to draw for a time range.
   *
   * @param light 1 for each highlighted message. Defaults to all messages.
   * @param shown 1 for each message that passes the filter. Defaults to all.
   * @param most The maximum number of lines. If there are more messages, a
   * sample is drawn, which stays stable as the view moves.
   */
  visibleMessages(
    view: View,
    { light, shown, most }: {
      readonly light?: Uint8Array;
      readonly shown?: Uint8Array;
      readonly most: number;
    },
  ): VisibleMessages {
    const { from, to } = this;
    let [litCount, dimmedCount] = [0, 0];
    const isDrawn = (i: number) =>
      (shown === undefined || shown[i] === 1) && from[i] >= 0 && to[i] >= 0;
    this.visit(view, (i) => {
      if (!isDrawn(i)) return;
      if (light === undefined || light[i] === 1) litCount++;
      else dimmedCount++;
    });
    const isCrowded = litCount > most;
    // In a crowded view, draw a small sample of lines to show which lanes
    // exchange messages.
    const share = isCrowded ? most / 6 / litCount : 1;
    const dimmedShare = most / 6 / Math.max(1, dimmedCount);
    const lit: number[] = [];
    const dimmed: number[] = [];
    this.visit(view, (i) => {
      if (!isDrawn(i)) return;
      if (light === undefined || light[i] === 1) {
        if (isCrowded === false || hashToUnit(i) < share) lit.push(i);
      } else if (hashToUnit(i) < dimmedShare) dimmed.push(i);
    });
    return { lit, dimmed, isCrowded };
  }

  /**
   * Counts the messages that each lane sends and receives in a time range.
   *
   * @returns one count per column for each lane, in lane order
   */
  density(
    { start, end }: View,
    columns: number,
    shown?: Uint8Array,
  ): Uint32Array {
    const { sent, ended } = this.messages;
    const counts = new Uint32Array(this.#laneCount * columns);
    const perMs = columns / (end - start);
    this.visit({ start, end }, (i) => {
      if (shown !== undefined && shown[i] === 0) return;
      const out = Math.floor((sent[i] - start) * perMs);
      const back = Math.floor((ended[i] - start) * perMs);
      if (this.from[i] >= 0 && out >= 0 && out < columns) {
        counts[this.from[i] * columns + out]++;
      }
      if (this.to[i] >= 0 && back >= 0 && back < columns) {
        counts[this.to[i] * columns + back]++;
      }
    });
    return counts;
  }
}

/**
 * Hashes a message index to a number in [0, 1), using Knuth's multiplicative
 * hash.
 */
const hashToUnit = (i: number) => (Math.imul(i, 2654435761) >>> 0) / 2 ** 32;
