/**
 * Runs the `check` command of one version of the project in a warm process.
 *
 * @module
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { linesOf, RunError } from "@glomers/common";
import { type Answer } from "./differences.ts";

interface CheckProcess {
  send(line: string): void;
  /** Returns the next line of stdout, or undefined if the process has ended. */
  receive(): Promise<string | undefined>;
  kill(): Promise<unknown>;
}

export class Installation implements AsyncDisposable {
  #process: CheckProcess | undefined;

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
    const process = this.#process ??= await this.#start();
    let isStopped = false;
    const timer = setTimeout(() => {
      isStopped = true;
      process.kill();
    }, capSeconds * 1000);
    process.send(JSON.stringify([...args, "--no-report"]));
    const line = await process.receive();
    clearTimeout(timer);
    if (line !== undefined && !isStopped) return JSON.parse(line);
    await this[Symbol.asyncDispose]();
    const verdict = isStopped ? "stopped" : "crashed";
    return { verdict, output: "The process gave no answer.", cpuMs: Infinity };
  }

  async #start(): Promise<CheckProcess> {
    const child = spawn(Deno.execPath(), [
      "run",
      "--quiet",
      "--allow-all",
      `--config=${join(this.folder, "deno.json")}`,
      `--lock=${join(this.folder, "deno.lock")}`,
      "--frozen",
      import.meta.resolve("./check_process.ts"),
      this.folder,
    ], { cwd: this.scratch, stdio: ["pipe", "pipe", "inherit"] });
    const closed = once(child, "close");
    const lines = linesOf(child.stdout);
    if ((await lines.next()).done) {
      throw new RunError(
        `Cannot load the check command of ${this.name}. See the error above.`,
      );
    }
    return {
      send: (line) => child.stdin.write(`${line}\n`),
      receive: async () => (await lines.next()).value,
      kill() {
        child.kill("SIGKILL");
        return closed;
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process?.kill();
    this.#process = undefined;
  }
}
