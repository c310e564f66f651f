#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command, which runs the test workbench and
 * serves the lab (the browser app).
 *
 * @module
 */
import { runWorkbench } from "./workbench/cli/main.ts";

await runWorkbench(() => import("./lab/server/lab.ts"));
