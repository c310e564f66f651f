/**
 * Runs seeds in the test's own process, because starting worker processes takes
 * longer than most runs.
 *
 * @module
 */
import { parseJson, stringifyJson } from "@glomers/common";
import { UnusableProgram } from "@glomers/search/pool";
import { SeedWorker } from "@glomers/search/worker";
import {
  inOrder,
  type SeedJob,
  type SeedRunner,
  type Verdict,
} from "@glomers/search";
import { captured } from "../system/capture.ts";

export class InProcessSeeds implements SeedRunner, AsyncDisposable {
  readonly size = 1;
  readonly #worker = new SeedWorker();

  async run(job: SeedJob): Promise<Verdict> {
    const verdict = await this.#worker.perform(job);
    if ("unusable" in verdict) throw new UnusableProgram(verdict.unusable);
    // Pass the verdict through JSON, as a worker process would.
    return parseJson(stringifyJson(verdict)) as Verdict;
  }

  runAlone(job: SeedJob): Promise<Verdict> {
    return this.run(job);
  }

  all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[job: J, verdict: Verdict]> {
    return inOrder(jobs, (job) => this.run(job), 1);
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

/**
 * Runs a search like {@linkcode captured}, and omits the output that depends on
 * timing or the machine.
 */
export async function printedSearch(
  run: () => Promise<number> | number,
): Promise<{ code: number; text: string }> {
  const { code, text } = await captured(run);
  const lines = text.split("\n")
    .filter((line) => !/^seed base|^\d+\/\d+ seeds/.test(line))
    .map((line) => line.replace(/, [\d,]+ per second$/, ""));
  return { code, text: lines.join("\n") };
}
