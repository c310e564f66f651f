#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command, which runs the test workbench and
 * serves the lab (the browser app).
 *
 * @module
 */
import { loadOrExit, tryQuickStart } from "@glomers/cli/quick-start";

await tryQuickStart(Deno.args);

const { runWorkbench } = await loadOrExit<typeof import("@glomers/cli")>(
  import.meta.resolve("@glomers/cli"),
);
await runWorkbench(() => loadOrExit(import.meta.resolve("@glomers/lab")));
