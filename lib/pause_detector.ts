/**
 * Detects periods in which this process did not run.
 *
 * @module
 */

/** How often the process must call {@linkcode PauseDetector.observe}, in ms. */
export const OBSERVE_INTERVAL = 250;
/**
 * The shortest time between two observations that is treated as a pause, in ms.
 */
const MIN_PAUSE = 1000;
/**
 * How long after a pause the process may still be reading input that was queued
 * during the pause, in ms.
 */
const BACKLOG_WINDOW = 250;

/**
 * Estimates how long input has been waiting while the process was paused.
 * Messages have no timestamps, so any input that is read just after a pause may
 * have been waiting since the pause began.
 */
export class PauseDetector {
  readonly #now: () => number;
  #lastRunning: number;
  #pause = { start: -Infinity, end: -Infinity };

  /** @param now a monotonic clock that advances during a pause, in ms */
  constructor(now: () => number) {
    this.#now = now;
    this.#lastRunning = now();
  }

  /**
   * Records that the process is running. If the previous observation was at
   * least `MIN_PAUSE` ms ago, also records the interval as a pause.
   */
  observe(): void {
    const now = this.#now();
    if (now - this.#lastRunning >= MIN_PAUSE) {
      // A second pause can begin before the first one's backlog has been read.
      const isDraining = this.#lastRunning - this.#pause.end < BACKLOG_WINDOW;
      const start = isDraining ? this.#pause.start : this.#lastRunning;
      this.#pause = { start, end: now };
    }
    this.#lastRunning = now;
  }

  /** Runs a blocking call without treating its duration as a pause. */
  excluding(call: () => void): void {
    this.observe();
    call();
    this.#lastRunning = this.#now();
  }

  /**
   * An upper bound on how long the most recently read input waited because of a
   * pause, in ms.
   */
  get inputAge(): number {
    const { start, end } = this.#pause;
    const isBacklog = this.#lastRunning - end < BACKLOG_WINDOW;
    return isBacklog ? this.#lastRunning - start : 0;
  }
}
