/**
 * Shows the progress of a stage's check on stderr.
 *
 * @module
 */
import {
  type Level,
  StageActivity,
  type StageResult,
} from "@glomers/search/exercises";
import { type SeedPoolOptions } from "@glomers/search/pool";
import { ProgressLine, type StatusLine } from "@glomers/terminal/streams";

/** A bar that fills with the simulated time of the runs that are due. */
export class StageProgress extends ProgressLine {
  readonly #activity: StageActivity;

  constructor(level: Level, line?: StatusLine) {
    super(line);
    this.#activity = new StageActivity(level);
    this.draw("Starting the simulator");
  }

  show(result: StageResult): void {
    this.#activity.follow(result);
    const { current } = this.#activity;
    if (current === undefined) return this.erase();
    this.update(() => current.text, current.share);
    // The next status may be far off, so a terminal must not skip this one.
    this.draw(current.text, current.share);
  }

  /** Shows how far a slow run has come. */
  readonly showRun: SeedPoolOptions["onProgress"] = (
    { run },
    { share = 0 },
  ) => {
    this.#activity.shares.set(run.seed, share);
    const { current } = this.#activity;
    if (current !== undefined) this.update(() => current.text, current.share);
  };
}
