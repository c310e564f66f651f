/**
 * Virtual time, in which a test can wait for a minute without delay.
 *
 * @module
 */
import { type Timer } from "@glomers/maelstrom";

/** The number of promise continuations that may follow one timer in a row. */
const CONTINUATIONS = 100;

export class Clock {
  /** The current time, in ms. */
  now = 0;
  /** The pending timers, earliest first. */
  #timers: { time: number; callback: () => void }[] = [];

  setTimer(callback: () => void, ms: number): Timer {
    const timer = { time: this.now + Math.max(0, ms), callback };
    const previous = this.#timers.findLastIndex(({ time }) =>
      time <= timer.time
    );
    this.#timers.splice(previous + 1, 0, timer);
    return {
      cancel: () => {
        this.#timers = this.#timers.filter((other) => other !== timer);
      },
    };
  }

  /** Fires the timers of the next `ms` milliseconds, or until `isDone`. */
  async advance(ms: number, isDone = (): boolean => false): Promise<void> {
    const end = this.now + ms;
    while (this.#timers.length > 0 && this.#timers[0].time <= end) {
      const [{ time, callback }] = this.#timers.splice(0, 1);
      this.now = time;
      callback();
      // Let async handlers proceed. A real timer would take a millisecond.
      for (let i = 0; i < CONTINUATIONS; i++) await Promise.resolve();
      if (isDone()) return;
    }
    this.now = end;
  }
}
