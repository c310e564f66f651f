/**
 * The first code that `glomers` runs. It starts `check` from a cached bundle,
 * and loads almost nothing itself.
 *
 * @module
 */
export { loadOrExit } from "../quick_start/load.ts";
export { tryQuickStart } from "../quick_start/quick_start.ts";
