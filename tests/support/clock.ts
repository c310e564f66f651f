/**
 * Virtual time, in which a test can wait for a minute without delay.
 *
 * @module
 */
import { nextTick } from "node:process";
import { type Timer } from "@glomers/maelstrom";
import { Heap } from "./heap.ts";

/** The number of timers after which a test is presumed to be endless. */
const MAX_TIMERS = 3_000_000;

interface Entry {
  readonly time: number;
  /** The timer's number, which orders those of one instant. */
  readonly serial: number;
  readonly isDelivery: boolean;
  /** The function to call, unless the timer was canceled. */
  callback?: () => void;
}

export class Clock {
  /** The current time, in ms. */
  now = 0;
  readonly #timers = new Heap<Entry>((a, b) =>
    a.time === b.time ? a.serial < b.serial : a.time < b.time
  );
  readonly #failure = Promise.withResolvers<never>();
  #timerCount = 0;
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
    const entry: Entry = {
      time: this.now + Math.max(0, ms),
      serial: this.#timerCount,
      isDelivery,
      callback,
    };
    this.#timers.add(entry);
    return { cancel: () => void (entry.callback = undefined) };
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
      // A tick follows all promise jobs. A real timer would take a millisecond.
      await new Promise<void>((resolve) => nextTick(resolve));
      if (this.#waiters === 0) break;
      this.#fireNext();
    }
    this.#isRunning = false;
  }

  #fireNext(): void {
    for (let entry; (entry = this.#timers.takeFirst());) {
      if (entry.callback === undefined) continue;
      this.now = entry.time;
      entry.callback();
      const next = this.#timers.first;
      if (!entry.isDelivery || !next?.isDelivery || next.time > this.now) {
        return;
      }
    }
  }
}
