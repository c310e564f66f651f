/**
 * Tracks the time and the runs of a search, and shows its progress.
 *
 * @module
 */
import { ProgressLine } from "@glomers/terminal/streams";
import { type FuzzOptions } from "./options.ts";
import { mayStart } from "@glomers/search/random-search";

export class SearchProgress extends ProgressLine {
  constructor(
    private readonly limits: Pick<FuzzOptions, "duration" | "maxRuns">,
  ) {
    super();
  }

  /**
   * Returns whether the run with a given number, from 1, is within the limits.
   */
  readonly allows = (number: number): boolean =>
    mayStart(this.limits, number, this.seconds);

  /**
   * Shows a status on a terminal, and otherwise prints it periodically.
   *
   * @param runs the number of finished runs, or undefined to omit the bar
   */
  show(status: () => string, runs?: number): void {
    const { seconds, limits: { duration, maxRuns } } = this;
    const fraction = runs === undefined
      ? undefined
      : Math.min(1, Math.max(seconds / duration, runs / maxRuns));
    this.update(() => `${seconds.toFixed()} s: ${status()}`, fraction);
  }
}
