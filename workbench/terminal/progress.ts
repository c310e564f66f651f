/**
 * Shows the progress of a long task. It draws a status line if stderr
 * is a terminal, and otherwise prints a log line periodically.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { StatusLine } from "./status_line.ts";
import { inform } from "./print.ts";

/** The interval between log lines, in ms. */
const LINE_INTERVAL = 10_000;
/** The interval between updates of the status line, in ms. */
const DRAW_INTERVAL = 100;
/** The width of the progress bar, in characters. */
const WIDTH = 24;

/** Formats a progress bar for a fraction between 0 and 1. */
function formatBar(fraction: number): string {
  const done = Math.floor(WIDTH * fraction);
  return "━".repeat(done) + "─".repeat(WIDTH - done);
}

/** A status that is redrawn on a terminal, and otherwise printed periodically. */
export class ProgressLine implements Disposable {
  readonly #start = performance.now();
  #shownAt = this.#start;

  constructor(private readonly line: StatusLine = new StatusLine()) {}

  /** The time since the task began, in seconds. */
  get seconds(): number {
    return (performance.now() - this.#start) / 1000;
  }

  /**
   * Shows a status, unless the previous one is too recent.
   *
   * @param fraction the finished part of the task, or undefined to omit the bar
   */
  protected update(status: () => string, fraction?: number): void {
    const now = performance.now();
    const interval = this.line.isVisible ? DRAW_INTERVAL : LINE_INTERVAL;
    if (now - this.#shownAt < interval) return;
    this.#shownAt = now;
    if (this.line.isVisible) this.draw(status(), fraction);
    else inform(status());
  }

  /** Shows a status immediately, but only on a terminal. */
  protected draw(text: string, fraction?: number): void {
    this.line.draw(
      fraction === undefined ? text : `${formatBar(fraction)} ${text}`,
    );
  }

  /** Prints a permanent message in place of the status line. */
  inform(text: string): void {
    this.erase();
    inform(text);
  }

  /** Erases the status line, so that other output can follow. */
  erase(): void {
    this.line.erase();
  }

  [Symbol.dispose](): void {
    this.erase();
  }
}

/** A progress line that counts finished seeds by their verdicts. */
export class Progress extends ProgressLine {
  #count = 0;
  #failed = 0;
  #unknown = 0;

  constructor(private readonly total: number, line?: StatusLine) {
    super(line);
    this.draw(this.#text, 0);
  }

  /** Counts a finished run, which has no verdict if it was skipped. */
  ended(valid: boolean | "unknown" | undefined): void {
    this.#count++;
    if (valid === false) this.#failed++;
    if (valid === "unknown") this.#unknown++;
    this.update(() => this.#text, this.#count / this.total);
  }

  get #text(): string {
    const rate = this.#count / this.seconds;
    return [
      `${this.#count}/${counted(this.total, "seed")}`,
      `${this.#failed} failed`,
      ...this.#unknown > 0 ? [`${this.#unknown} unknown`] : [],
      `${rate.toFixed(rate < 10 ? 1 : 0)}/s`,
    ].join(", ");
  }

  /** Prints a permanent message above the status line. */
  override inform(text: string): void {
    super.inform(text);
    this.draw(this.#text, this.#count / this.total);
  }

  /** Replaces the status line with the final counts. */
  stop(): void {
    super.inform(this.#text);
  }
}
