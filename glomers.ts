#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * All commands: the workbench's, and the lab.
 *
 * @module
 */
import { runWorkbench } from "./workbench/cli/main.ts";

await runWorkbench(async (args, signal) => {
  const { labCommand } = await import("./lab/server/lab.ts");
  return await labCommand(args, signal);
});
