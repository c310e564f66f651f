/**
 * Shows the progress of a stage's check.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type StageResult } from "@glomers/search/exercises";
import { type SeedPoolOptions } from "@glomers/search/pool";
import { formatBar, ProgressLine } from "@glomers/terminal/streams";

export class StageProgress extends ProgressLine {
  #activity: string | undefined;

  constructor(activity: string = "Starting the simulator") {
    super();
    this.#activity = activity;
    this.draw(activity);
  }

  show({ status, seeds }: StageResult): void {
    const passed = seeds.filter((seed) => seed.status === "passed").length;
    const activities: Partial<Record<StageResult["status"], string>> = {
      running: `${formatBar(passed / seeds.length)} ${passed} of ${
        counted(seeds.length, "seed")
      } passed`,
      measuring: "All seeds passed. Measuring performance",
    };
    const text = this.#activity = activities[status];
    if (text === undefined) return this.erase();
    this.update(() => text);
    // The next status may be far off, so a terminal must not skip this one.
    this.draw(text);
  }

  /** Shows how far a slow run has come. */
  readonly showRun: SeedPoolOptions["onProgress"] = ({ run }, { time }) => {
    if (this.#activity === undefined) return;
    this.update(() =>
      `${this.#activity}; seed ${run.seed} is at ${
        (time / 1000).toFixed(1)
      } simulated s`
    );
  };
}
