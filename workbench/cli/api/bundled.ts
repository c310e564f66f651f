/**
 * The first code that `glomers` runs. It starts `check` from a cached bundle,
 * and loads almost nothing itself.
 *
 * @module
 */
export { loadOrExit } from "../bundled/load.ts";
export { tryRunBundled } from "../bundled/run_bundled.ts";
