#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the workbench's commands and the lab.
 *
 * @module
 */
import { runWorkbench } from "./workbench/cli/main.ts";

await runWorkbench(() => import("./lab/server/lab.ts"));
