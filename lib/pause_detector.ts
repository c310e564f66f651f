/**
 * Detects periods in which this process did not run.
 *
 * @module
 */

/** How often the process must call {@linkcode PauseDetector.observe}, in ms. */
export const OBSERVE_INTERVAL = 250;
/** The shortest time between two observations that counts as a pause, in ms. */
const MIN_PAUSE = 1000;
/** How long after a pause its backlog of input may still arrive, in ms. */
const BACKLOG_WINDOW = 250;

/**
 * Estimates how long input has waited for a stopped process. Messages have no
 * timestamps, so any input that is read just after a pause may be as old as the
 * whole pause.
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

  /** Records that the process is running, and any pause that has just ended. */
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

  /** Runs a blocking call whose duration does not count as a pause. */
  excluding(call: () => void): void {
    this.observe();
    call();
    this.#lastRunning = this.#now();
  }

  /** The longest time that input read at the last observation has waited, in ms. */
  get inputAge(): number {
    const { start, end } = this.#pause;
    const isBacklog = this.#lastRunning - end < BACKLOG_WINDOW;
    return isBacklog ? this.#lastRunning - start : 0;
  }
}
