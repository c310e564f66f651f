/**
 * The commands for maintainers, which run the tasks of a clone.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";
import { INSTALLATION } from "@glomers/bundles/installation";
import { RunError } from "@glomers/common";
import { handOver } from "../dispatch/hand_over.ts";

/** Runs a maintainer's command, which parses its own arguments. */
export function maintain(
  name: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  // The npm package has a folder `dev` too, but no tools.
  if (!existsSync(`${INSTALLATION}dev/tools`)) {
    throw new RunError(`${name} works only in a clone of the repository.`);
  }
  if (name === "deno") return handOver(process.execPath, args, signal);
  const task = name === "test" ? testTask(args) : [name, ...args];
  // A member of a workspace also has the tasks of the root.
  const command = ["task", "--quiet", "--config=dev/deno.json", ...task];
  return handOver(process.execPath, command, signal, {
    cwd: INSTALLATION,
    // The caller's path to run.sh may not work in the clone's folder.
    env: { ...process.env, RUN_SH: "" },
  });
}

/** Returns the task that runs the named tests, or else all checks. */
function testTask(args: readonly string[]): string[] {
  if (args.length === 0) return ["ok"];
  return [
    "test:files",
    ...args.map((arg, i) => {
      return args[i - 1] !== "--filter" && existsSync(arg) ? resolve(arg) : arg;
    }),
  ];
}
