/**
 * Runs the `check` command on the files of a temporary folder.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import {
  checkFiles,
  parseCheckOptions,
  summaryOf,
} from "@glomers/cli/commands";
import { stringifyJson } from "@glomers/common";
import { glomers, withoutPathQuotes } from "./command_output.ts";

const main = fileURLToPath(
  new URL("../../../glomers.ts", import.meta.url),
);

/** A temporary folder in which the command runs. */
export class CheckFolder implements Disposable {
  readonly path = Deno.makeTempDirSync();

  write(name: string, ...lines: readonly string[]): this {
    Deno.writeTextFileSync(`${this.path}/${name}`, lines.join("\n") + "\n");
    return this;
  }

  /** Runs the command as a subprocess, which stores its run in the folder. */
  async check(...args: readonly string[]) {
    const { code, stdout, stderr } = await this.#command(args).output();
    const [out, err] = [stdout, stderr].map((bytes) =>
      new TextDecoder().decode(bytes)
    );
    return { code, out, err };
  }

  /**
   * Runs a command that stores nothing, such as a dry run or one that is
   * refused, in this process. Its output omits the folder's path.
   */
  async checkInProcess(...args: readonly string[]) {
    const { code, ...output } = await glomers("check", ...this.#resolve(args));
    const [out, err] = [output.out, output.err].map((text) =>
      withoutPathQuotes(text).replaceAll(this.path + sep, "")
    );
    return { code, out, err };
  }

  /**
   * Checks one history in this process without storing it, and returns the
   * object that `--json` would print.
   */
  async summary(...args: readonly string[]) {
    const options = await parseCheckOptions(this.#resolve(args));
    const checked = await checkFiles(options.names, options);
    return JSON.parse(stringifyJson(summaryOf(checked, undefined)));
  }

  /** Replaces the names of the folder's files with their absolute paths. */
  #resolve(args: readonly string[]): string[] {
    return args.map((word) =>
      existsSync(join(this.path, word)) ? join(this.path, word) : word
    );
  }

  /** Starts the command. The caller must read its stdout. */
  start(...args: readonly string[]): Deno.ChildProcess {
    return this.#command(args, "null").spawn();
  }

  #command(args: readonly string[], stderr: "piped" | "null" = "piped") {
    return new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        ...LOCK_FLAGS,
        "--allow-all",
        "--quiet",
        main,
        "check",
        ...args,
      ],
      cwd: this.path,
      stdin: "null",
      stdout: "piped",
      stderr,
    });
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}
