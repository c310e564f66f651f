/**
 * Runs the `check` command of one version of the project in a warm process.
 *
 * @module
 */
import { startWarmProcess, type WarmProcess } from "../warm_process.ts";
import { type Answer } from "./differences.ts";

export class Installation implements AsyncDisposable {
  #process: WarmProcess<readonly string[], Answer> | undefined;

  /**
   * @param folder the sources
   * @param scratch the working directory, in which `check` stores its results
   */
  constructor(
    readonly name: string,
    readonly folder: string,
    readonly scratch: string,
  ) {}

  /** Checks a log. A process that reaches the cap is replaced by a new one. */
  async check(args: readonly string[], capSeconds: number): Promise<Answer> {
    const process = this.#process ??= await startWarmProcess(
      import.meta.resolve("./check_process.ts"),
      this.folder,
      { cwd: this.scratch },
    );
    let isStopped = false;
    const timer = setTimeout(() => {
      isStopped = true;
      process[Symbol.asyncDispose]();
    }, capSeconds * 1000);
    const answer = await process.ask([...args, "--no-report"]);
    clearTimeout(timer);
    if (answer !== undefined && !isStopped) return answer;
    await this[Symbol.asyncDispose]();
    const verdict = isStopped ? "stopped" : "crashed";
    return { verdict, output: "The process gave no answer.", cpuMs: Infinity };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process?.[Symbol.asyncDispose]();
    this.#process = undefined;
  }
}
