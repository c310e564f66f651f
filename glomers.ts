#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command, which runs the test workbench and
 * serves the lab (the browser app).
 *
 * @module
 */
import { tryQuickStart } from "./workbench/cli/quick_start/quick_start.ts";

/**
 * Imports a module. Deno reads every module with a literal specifier before it
 * starts, even if the import is dynamic and the command does not need it.
 */
const load = <Module>(path: string): Promise<Module> =>
  import(new URL(path, import.meta.url).href);

await tryQuickStart(Deno.args);

const { runWorkbench } = await load<typeof import("./workbench/cli/main.ts")>(
  "./workbench/cli/main.ts",
);
await runWorkbench(() =>
  load<typeof import("./lab/server/lab.ts")>("./lab/server/lab.ts")
);
