/**
 * Shows the progress of a stage's check.
 *
 * @module
 */
import { counted, plain } from "@glomers/checkers/findings";
import { type StageResult } from "@glomers/search/exercises";
import { formatBar, ProgressLine } from "@glomers/terminal/streams";

export class StageProgress extends ProgressLine {
  #hasShownFailure = false;

  constructor() {
    super();
    this.draw("Starting the simulator");
  }

  show({ status, seeds, first }: StageResult): void {
    if (first !== undefined && !this.#hasShownFailure) {
      // Shrinking can take a while, so show the problem first.
      this.#hasShownFailure = true;
      const [finding] = first.verdict.findings;
      const problem = finding ? `: ${plain(finding.headline)}` : ".";
      this.say(`\nSeed ${first.run.seed} failed${problem}`);
    }
    const passed = seeds.filter((seed) => seed.status === "passed").length;
    const activities: Partial<Record<StageResult["status"], string>> = {
      running: `${formatBar(passed / seeds.length)} ${passed} of ${
        counted(seeds.length, "seed")
      } passed`,
      shrinking: "Searching for a smaller run that fails",
      measuring: "All seeds passed. Measuring performance",
    };
    const text = activities[status];
    if (text === undefined) return;
    this.update(() => text);
    // The next status may be far off, so a terminal must not skip this one.
    this.draw(text);
  }
}
