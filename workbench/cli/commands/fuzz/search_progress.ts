/**
 * Tracks the time and the runs of a search, and shows its progress.
 *
 * @module
 */
import { say } from "@glomers/terminal";
import {
  formatBar,
  LINE_INTERVAL,
  StatusLine,
} from "@glomers/terminal/streams";
import { type FuzzOptions } from "./options.ts";

/** The interval between updates of the status line, in ms. */
const DRAW_INTERVAL = 100;

export class SearchProgress {
  readonly #start = performance.now();
  readonly #line = new StatusLine();
  #shownAt = this.#start;

  constructor(
    private readonly limits: Pick<FuzzOptions, "duration" | "maxRuns">,
  ) {}

  /** The time since the search began, in seconds. */
  get seconds(): number {
    return (performance.now() - this.#start) / 1000;
  }

  /**
   * Returns whether the run with a given number, from 1, is within the limits.
   */
  readonly allows = (number: number): boolean =>
    number === 1 ||
    number <= this.limits.maxRuns && this.seconds < this.limits.duration;

  /**
   * Shows a status on a terminal, and otherwise prints it periodically.
   *
   * @param runs the number of finished runs, or undefined to omit the bar
   */
  show(status: () => string, runs?: number): void {
    const now = performance.now();
    const { isVisible } = this.#line;
    if (now - this.#shownAt < (isVisible ? DRAW_INTERVAL : LINE_INTERVAL)) {
      return;
    }
    this.#shownAt = now;
    const text = `${this.seconds.toFixed()} s: ${status()}`;
    if (!isVisible) return say(text);
    if (runs === undefined) return this.#line.draw(text);
    const { duration, maxRuns } = this.limits;
    const fraction = Math.min(
      1,
      Math.max(this.seconds / duration, runs / maxRuns),
    );
    this.#line.draw(`${formatBar(fraction)} ${text}`);
  }

  /** Prints a permanent message above the status line. */
  say(text: string): void {
    this.#line.erase();
    say(text);
  }

  /** Erases the status line, so that other output can follow. */
  erase(): void {
    this.#line.erase();
  }

  [Symbol.dispose](): void {
    this.erase();
  }
}
