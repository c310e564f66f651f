#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command, which runs the test workbench and
 * serves the lab (the browser app).
 *
 * @module
 */
import { loadOrExit } from "./workbench/cli/quick_start/load.ts";
import { tryQuickStart } from "./workbench/cli/quick_start/quick_start.ts";

const load = <Module>(path: string): Promise<Module> =>
  loadOrExit(new URL(path, import.meta.url));

await tryQuickStart(Deno.args);

const { runWorkbench } = await load<typeof import("./workbench/cli/main.ts")>(
  "./workbench/cli/main.ts",
);
await runWorkbench(() =>
  load<typeof import("./workbench/lab/server/lab.ts")>(
    "./workbench/lab/server/lab.ts",
  )
);
