/**
 * Explains a failure at start-up by comparing its run with those that started.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { quoted } from "@glomers/flags";
import { type FuzzResult, isFailure } from "./fuzzer.ts";

/** The number of distinct command lines that are remembered. */
const MAX_COMMAND_LINES = 10_000;

/** The settings with which the nodes of a search have started. */
export class Startups {
  #runs = 0;
  readonly #nodeCounts = new Set<number>();
  readonly #commandLines = new Set<string>();

  /** Records a run, and returns a note if it is the odd one that did not start. */
  add({ job: { run }, verdict }: FuzzResult): string | undefined {
    const size = run.nodeIds.length;
    const commandLine = quoted(run.args);
    const remembersAll = this.#commandLines.size < MAX_COMMAND_LINES;
    if (verdict.operations > 0) {
      this.#runs++;
      this.#nodeCounts.add(size);
      if (remembersAll) this.#commandLines.add(commandLine);
      return undefined;
    }
    if (!isFailure(verdict) || verdict.isAborted || this.#runs === 0) {
      return undefined;
    }
    const sentences = [
      "This run failed before its first request, although the nodes started " +
      `in ${counted(this.#runs, "earlier run")}.`,
    ];
    if (!this.#nodeCounts.has(size)) {
      const sizes = [...this.#nodeCounts].toSorted((a, b) => a - b);
      sentences.push(
        `None of those had ${counted(size, "node")}. If the program does not ` +
          `support that size, pass --node-count ${sizes.join()}.`,
      );
    }
    if (remembersAll && !this.#commandLines.has(commandLine)) {
      sentences.push(
        `None of those had the same arguments: ${commandLine || "none"}.`,
      );
    }
    return sentences.join(" ");
  }
}
