/**
 * Runs a script on the sources of one version of the project. The script prints
 * a line when it is ready, and then answers each line of JSON with another.
 *
 * @module
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { linesOf, RunError } from "@glomers/common";

export interface WarmProcess<Request, Answer> extends AsyncDisposable {
  /** Returns the answer, or undefined if the process has ended. */
  ask(request: Request): Promise<Answer | undefined>;
}

/** @param folder the sources, which the script receives as its argument */
export async function startWarmProcess<Request, Answer>(
  script: string,
  folder: string,
  { cwd, flags = [] }: { cwd?: string; flags?: readonly string[] },
): Promise<WarmProcess<Request, Answer>> {
  const child = spawn(Deno.execPath(), [
    "run",
    "--quiet",
    "--allow-all",
    `--config=${join(folder, "deno.json")}`,
    `--lock=${join(folder, "deno.lock")}`,
    "--frozen",
    ...flags,
    script,
    folder,
  ], { cwd, stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  const lines = linesOf(child.stdout);
  if ((await lines.next()).done) {
    throw new RunError(
      `Cannot load the sources in ${folder}. See the error above.`,
    );
  }
  return {
    async ask(request) {
      child.stdin.write(`${JSON.stringify(request)}\n`);
      const { done, value } = await lines.next();
      return done ? undefined : JSON.parse(value);
    },
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await closed;
    },
  };
}
