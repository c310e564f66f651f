/**
 * Shows the progress of a search over many seeds. It draws a status line if
 * stderr is a terminal, and otherwise prints a log line periodically.
 *
 * @module
 */
import { counted } from "@glomers/checkers/findings";
import { StatusLine } from "./status_line.ts";
import { say } from "./print.ts";

/** The interval between log lines, in ms. */
export const LINE_INTERVAL = 10_000;
/** The interval between updates of the status line, in ms. */
const DRAW_INTERVAL = 100;
/** The width of the progress bar, in characters. */
const WIDTH = 24;

/** Formats a progress bar for a fraction between 0 and 1. */
export function formatBar(fraction: number): string {
  const done = Math.floor(WIDTH * fraction);
  return "━".repeat(done) + "─".repeat(WIDTH - done);
}

/** A progress display that counts finished and failed seeds. */
export class Progress {
  readonly #start = performance.now();
  #shownAt = this.#start;
  #count = 0;
  #failed = 0;

  constructor(
    private readonly total: number,
    private readonly line: StatusLine = new StatusLine(),
  ) {
    this.#draw();
  }

  /** Counts a finished run. */
  ended(failed: boolean): void {
    this.#count++;
    if (failed) this.#failed++;
    const now = performance.now();
    const interval = this.line.isVisible ? DRAW_INTERVAL : LINE_INTERVAL;
    if (now - this.#shownAt < interval) return;
    this.#shownAt = now;
    if (this.line.isVisible) this.#draw();
    else say(this.#text);
  }

  #draw(): void {
    this.line.draw(`${formatBar(this.#count / this.total)} ${this.#text}`);
  }

  get #rate(): string {
    const seconds = (performance.now() - this.#start) / 1000;
    const rate = this.#count / seconds;
    return rate < 10 ? rate.toFixed(1) : rate.toFixed();
  }

  get #text(): string {
    return `${this.#count}/${
      counted(this.total, "seed")
    }, ${this.#failed} failed, ` +
      `${this.#rate}/s`;
  }

  /** Prints a permanent message above the status line. */
  say(text: string): void {
    this.line.erase();
    say(text);
    this.#draw();
  }

  /** Replaces the status line with the final counts. */
  stop(): void {
    this.line.erase();
    say(this.#text);
  }

  /** Erases the status line if it is still shown. */
  [Symbol.dispose](): void {
    this.line.erase();
  }
}
