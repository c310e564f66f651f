/**
 * Lets a node receive several messages at once, as a process does in one read
 * of stdin. The deliveries of a batch share one event of the scheduler, so no
 * host resumes a handler between them.
 *
 * Batches are received at fixed times. Removing a message from a failing run
 * therefore leaves the other messages in their batches.
 *
 * @module
 */
import {
  type Scheduler,
  type Timed,
  TimeQueue,
  type Timer,
} from "../clock/scheduler.ts";

/** A time that only serves to order events, in ms. */
const INSTANT = 1e-4;

interface PendingDelivery extends Timed {
  deliver(): void;
}

/** A scheduler for the deliveries to one node. */
export class BatchReceiver {
  readonly #pending = new TimeQueue<PendingDelivery>();
  /** The times of the batches that have been scheduled. */
  readonly #batches = new Set<number>();
  /**
   * The arrival of the first message, `init`. It does not wait for a batch,
   * because the node's first timers would then fire before it has an ID.
   */
  #firstArrival: number | undefined;

  /**
   * @param interval the time between batches, in ms
   * @param rank the node's position among the nodes, from 0
   */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly interval: number,
    private readonly rank: number,
  ) {}

  now(): number {
    return this.scheduler.now();
  }

  /** Schedules a delivery for the first batch at which it is due. */
  at(time: number, deliver: () => void): Timer {
    if (time === this.#firstArrival) return this.scheduler.at(time, deliver);
    const delivery = { time, deliver, position: -1 };
    this.#pending.add(delivery);
    const batch = this.#batchFor(time);
    if (!this.#batches.has(batch)) this.#schedule(batch);
    return {
      cancel: () => {
        if (delivery.position >= 0) this.#pending.remove(delivery);
      },
    };
  }

  /**
   * Returns the time at which a new message is due. It cannot join a batch of
   * this instant, which may be the one that led to it.
   */
  dueTimeOf(arrival: number): number {
    if (this.#firstArrival === undefined) return this.#firstArrival = arrival;
    return Math.max(arrival, this.now() + INSTANT);
  }

  /**
   * Schedules a batch at the last moment, so that it follows the timers and the
   * lower ranks of the same instant. The order would otherwise depend on when a
   * delay was decided, which differs between a search and its replay.
   */
  #schedule(batch: number): void {
    const { scheduler } = this;
    this.#batches.add(batch);
    scheduler.at(batch - INSTANT / (this.rank + 1), () => {
      scheduler.at(batch, () => this.#receive(batch));
    });
  }

  /** Returns the time of the first future batch that is not before a given time. */
  #batchFor(due: number): number {
    const nearest = Math.round(Math.max(due, this.now()) / this.interval);
    const batch = nearest * this.interval;
    const fits = batch >= due && batch > this.now();
    return fits ? batch : (nearest + 1) * this.interval;
  }

  #receive(batch: number): void {
    this.#batches.delete(batch);
    // A delivery may schedule the one that was queued behind it.
    while ((this.#pending.peek()?.time ?? Infinity) <= batch) {
      this.#pending.pop()?.deliver();
    }
  }
}
