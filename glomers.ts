#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command in a clone.
 *
 * @module
 */
import { loadOrExit, tryRunBundled } from "@glomers/cli/bundled";
import { shell } from "@glomers/flags/shell";

const args = Deno.args.map(shell.restore);

await tryRunBundled(args);

const { main } = await loadOrExit<typeof import("@glomers/cli")>(
  import.meta.resolve("@glomers/cli"),
);
await main(args);
