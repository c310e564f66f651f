#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command, which runs the test workbench and
 * serves the lab (the browser app).
 *
 * @module
 */
import { loadOrExit, tryQuickStart } from "@glomers/cli/quick-start";

const loadLab = () =>
  loadOrExit<typeof import("@glomers/lab")>(
    import.meta.resolve("@glomers/lab"),
  );

await tryQuickStart(Deno.args, loadLab);

const { runWorkbench } = await loadOrExit<typeof import("@glomers/cli")>(
  import.meta.resolve("@glomers/cli"),
);
await runWorkbench(loadLab);
