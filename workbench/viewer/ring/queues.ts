/**
 * Separates the time that messages spend in their receivers' queues from the
 * time that they spend on links.
 *
 * @module
 */
import { type Messages } from "@glomers/analysis";
import { lowerBound } from "../diagram/operations/spans.ts";

/** The sorted times at which messages joined and left one queue. */
interface Queue {
  readonly starts: Float64Array;
  readonly ends: Float64Array;
}

export class Queues {
  static readonly #cache = new WeakMap<Messages, Queues>();

  /** Returns the cached instance for these messages. */
  static of(messages: Messages): Queues {
    return Queues.#cache.getOrInsertComputed(
      messages,
      () => new Queues(messages),
    );
  }

  readonly #staysOf: ReadonlyMap<number, Messages["stays"]>;
  readonly #queues = new Map<string, Queue>();

  private constructor(private readonly messages: Messages) {
    const { names, to, stays = [] } = messages;
    this.#staysOf = Map.groupBy(stays, ({ message }) => message);
    const byReceiver = Map.groupBy(stays, ({ message }) => names[to[message]]);
    for (const [receiver, own] of byReceiver) {
      this.#queues.set(receiver, {
        starts: Float64Array.from(own, ({ start }) => start),
        ends: Float64Array.from(own, ({ end = Infinity }) => end).sort(),
      });
    }
  }

  /**
   * Returns the time at which a message joined its receiver's queue, or
   * undefined if it never did.
   *
   * @param end the time of its delivery or loss, which identifies a duplicate
   */
  joinedAt(message: number, end: number): number | undefined {
    const stays = this.#staysOf.get(message);
    return stays?.find((stay) => Object.is(stay.end ?? NaN, end))?.start;
  }

  /** Returns the time at which a message left its link, or NaN if it did not. */
  leftLinkAt(message: number): number {
    const end = this.messages.ended[message];
    return this.joinedAt(message, end) ?? end;
  }

  /**
   * Returns the number of messages in each queue that is not empty, including
   * the one that is being handled. If the run kept only a sample of its
   * messages, only those count.
   */
  lengthsAt(time: number): Map<string, number> {
    const lengths = new Map<string, number>();
    for (const [receiver, { starts, ends }] of this.#queues) {
      const length = lowerBound(starts, time, true) -
        lowerBound(ends, time, true);
      if (length > 0) lengths.set(receiver, length);
    }
    return lengths;
  }
}
