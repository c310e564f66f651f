/**
 * Shows how much is left of a single simulated run.
 *
 * @module
 */
import { type SeedPoolOptions } from "@glomers/search/pool";
import { ProgressLine } from "@glomers/terminal/streams";

/** The time for which a run needs no progress line, in seconds. */
const SHORT_RUN = 1;

export class SimulationProgress extends ProgressLine {
  /** @param activity a description such as "Storing the run" */
  constructor(private readonly activity: string) {
    super();
  }

  readonly show: SeedPoolOptions["onProgress"] = (
    _job,
    { share = 0, isOver },
  ) => {
    if (this.seconds < SHORT_RUN) return;
    if (isOver) return this.draw(`${this.activity}: checking the history`, 1);
    this.update(() => `${this.activity}: ${Math.floor(100 * share)}%`, share);
  };
}
