#!/usr/bin/env -S deno run --quiet --allow-all
/**
 * The entry point of the `glomers` command in a clone.
 *
 * @module
 */
import { loadOrExit, tryRunBundled } from "@glomers/cli/bundled";

await tryRunBundled(Deno.args);

const { main } = await loadOrExit<typeof import("@glomers/cli")>(
  import.meta.resolve("@glomers/cli"),
);
await main(Deno.args);
