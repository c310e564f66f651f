/**
 * Shows the progress of a stage's check.
 *
 * @module
 */
import { counted, plain } from "@glomers/checkers/findings";
import { say } from "@glomers/terminal";
import { type StageResult } from "@glomers/search/exercises";
import {
  formatBar,
  LINE_INTERVAL,
  StatusLine,
} from "@glomers/terminal/streams";

/**
 * Draws a status line if stderr is a terminal, and otherwise prints a line
 * periodically.
 */
export class StageProgress implements Disposable {
  readonly #line = new StatusLine();
  #printedAt = performance.now();
  #hasShownFailure = false;

  constructor() {
    this.#line.draw("Starting the simulator");
  }

  show({ status, seeds, first }: StageResult): void {
    if (first !== undefined && !this.#hasShownFailure) {
      // Shrinking can take a while, so show the problem first.
      this.#hasShownFailure = true;
      this.#line.erase();
      const [finding] = first.verdict.findings;
      const problem = finding ? `: ${plain(finding.headline)}` : ".";
      say(`\nSeed ${first.run.seed} failed${problem}`);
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
    if (this.#line.isVisible) {
      this.#line.draw(text);
    } else if (performance.now() - this.#printedAt >= LINE_INTERVAL) {
      this.#printedAt = performance.now();
      say(text);
    }
  }

  [Symbol.dispose](): void {
    this.#line.erase();
  }
}
