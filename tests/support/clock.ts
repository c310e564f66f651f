/**
 * Virtual time, in which a test can wait for a minute without delay.
 *
 * @module
 */
import { type Timer } from "@glomers/maelstrom";

/** The number of promise continuations after which the nodes count as idle. */
const CONTINUATIONS = 50;
/** The number of timers after which a test is presumed to be endless. */
const MAX_TIMERS = 3_000_000;

interface Entry {
  readonly time: number;
  readonly isDelivery: boolean;
  /** The function to call, unless the timer was canceled. */
  callback?: () => void;
}

export class Clock {
  /** The current time, in ms. */
  now = 0;
  /** The pending timers, earliest last. */
  readonly #timers: Entry[] = [];
  readonly #failure = Promise.withResolvers<never>();
  #timerCount = 0;
  /** The number of continuations since a timer was last set or fired. */
  #quiet = 0;
  #waiters = 0;
  #isRunning = false;

  setTimer(callback: () => void, ms: number): Timer {
    return this.#schedule(callback, ms, false);
  }

  /** Schedules a delivery. Those of one instant happen together. */
  setDelivery(deliver: () => void, ms: number): void {
    this.#schedule(deliver, ms, true);
  }

  #schedule(callback: () => void, ms: number, isDelivery: boolean): Timer {
    if (++this.#timerCount === MAX_TIMERS) {
      this.fail(new Error("The nodes exchange messages without end."));
    }
    this.#quiet = 0;
    const entry: Entry = {
      time: this.now + Math.max(0, ms),
      isDelivery,
      callback,
    };
    this.#timers.splice(this.#countLaterThan(entry.time), 0, entry);
    return { cancel: () => void (entry.callback = undefined) };
  }

  #countLaterThan(time: number): number {
    let low = 0;
    let high = this.#timers.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#timers[middle].time > time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Lets `ms` milliseconds pass, or fewer if `event` resolves sooner. */
  async advance<T>(ms: number, event?: Promise<T>): Promise<T | undefined> {
    const end = Promise.withResolvers<T | undefined>();
    const timer = this.setTimer(() => end.resolve(undefined), ms);
    event?.then(end.resolve, end.reject);
    this.#waiters++;
    if (!this.#isRunning) this.#run().catch((error) => this.fail(error));
    try {
      return await Promise.race([this.#failure.promise, end.promise]);
    } finally {
      timer.cancel();
      this.#waiters--;
    }
  }

  /** Makes all current and future calls of `advance` throw. */
  fail(error: unknown): void {
    this.#failure.reject(error);
  }

  /** Fires timers for as long as the test is waiting. */
  async #run(): Promise<void> {
    this.#isRunning = true;
    for (;;) {
      // Let async handlers proceed. A real timer would take a millisecond.
      for (this.#quiet = 0; this.#quiet < CONTINUATIONS; this.#quiet++) {
        await undefined;
      }
      if (this.#waiters === 0) break;
      this.#fireNext();
    }
    this.#isRunning = false;
  }

  #fireNext(): void {
    for (let entry; (entry = this.#timers.pop());) {
      if (entry.callback === undefined) continue;
      this.now = entry.time;
      entry.callback();
      const next = this.#timers.at(-1);
      if (!entry.isDelivery || !next?.isDelivery || next.time > this.now) {
        return;
      }
    }
  }
}
