/**
 * Runs the commands of the installation under test, which is this clone unless
 * `MATRIX_INSTALLATION` names another.
 *
 * @module
 */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter, dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { INSTALLATION } from "@glomers/bundles/installation";
import { quoted } from "@glomers/flags";
import type { Output, Request } from "./command_process.ts";
import { isAvailable } from "@glomers/test-support";

const ROOT = resolve(Deno.env.get("MATRIX_INSTALLATION") ?? INSTALLATION);

const DENO_RUN = [
  "run",
  "--allow-all",
  `--config=${join(ROOT, "deno.json")}`,
  `--lock=${join(ROOT, "deno.lock")}`,
];

/** Returns a PATH that skips the slow shim of a version manager for Python. */
function searchPath(): string {
  const path = Deno.env.get("PATH") ?? "";
  if (!isAvailable("python3")) return path;
  const python = execFileSync("python3", [
    "-c",
    "import sys; print(sys.executable)",
  ]);
  return dirname(python.toString()) + delimiter + path;
}

/** Runs one command at a time. */
export class Installation implements AsyncDisposable {
  readonly #env = {
    ...Deno.env.toObject(),
    PATH: searchPath(),
    GLOMERS_CALLED_AS: "glomers",
  };
  readonly #process = spawn(
    Deno.execPath(),
    [...DENO_RUN, import.meta.resolve("./command_process.ts"), ROOT],
    { env: this.#env, stdio: ["pipe", "pipe", "inherit"] },
  );
  readonly #closed = once(this.#process, "close");
  readonly #lines = createInterface({ input: this.#process.stdout })
    [Symbol.asyncIterator]();

  async run(request: Request): Promise<Output> {
    this.#process.stdin.write(`${JSON.stringify(request)}\n`);
    const { done, value } = await this.#lines.next();
    assert.ok(!done, `The process ended during ${quoted(request.words)}.`);
    return JSON.parse(value);
  }

  /** Runs a line in a shell that has the command `glomers`. */
  async shell(line: string, cwd: string): Promise<Output> {
    const entry = quoted([
      Deno.execPath(),
      ...DENO_RUN,
      join(ROOT, "glomers.ts"),
    ]);
    const { code, stdout, stderr } = await new Deno.Command("sh", {
      args: ["-c", `glomers() { ${entry} "$@"; }; ${line}`],
      cwd,
      env: this.#env,
    }).output();
    const decoder = new TextDecoder();
    return {
      code,
      stdout: decoder.decode(stdout),
      stderr: decoder.decode(stderr),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process.stdin.end();
    await this.#closed;
  }
}
