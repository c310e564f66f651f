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

interface PendingDelivery extends Timed {
  deliver(): void;
}

/** A scheduler for the deliveries to one node. */
export class BatchReceiver {
  readonly #pending = new TimeQueue<PendingDelivery>();
  /** The times of the batches that have been scheduled. */
  readonly #batches = new Set<number>();
  #isReceiving = false;

  /** @param interval the time between batches, in ms */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly interval: number,
  ) {}

  now(): number {
    return this.scheduler.now();
  }

  /** Schedules a delivery for the first batch at which it is due. */
  at(time: number, deliver: () => void): Timer {
    const delivery = { time, deliver, position: -1 };
    this.#pending.add(delivery);
    const batch = this.#batchAfter(Math.max(time, this.now()));
    if (!this.#batches.has(batch)) {
      this.#batches.add(batch);
      this.scheduler.at(batch, () => this.#receive(batch));
    }
    return {
      cancel: () => {
        if (delivery.position >= 0) this.#pending.remove(delivery);
      },
    };
  }

  /**
   * Returns the time at which a new message is due. A message that the node
   * sends to itself cannot join the batch that the node is handling.
   */
  dueTimeOf(arrival: number): number {
    const wouldJoin = this.#isReceiving && arrival <= this.now();
    return wouldJoin ? this.now() + this.interval / 2 : arrival;
  }

  #batchAfter(time: number): number {
    const nearest = Math.round(time / this.interval);
    const isLater = nearest * this.interval > time;
    return (isLater ? nearest : nearest + 1) * this.interval;
  }

  #receive(batch: number): void {
    this.#batches.delete(batch);
    this.#isReceiving = true;
    // A delivery may schedule the one that was queued behind it.
    while ((this.#pending.peek()?.time ?? Infinity) <= batch) {
      this.#pending.pop()?.deliver();
    }
    this.#isReceiving = false;
  }
}
