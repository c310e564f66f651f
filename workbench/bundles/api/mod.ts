/**
 * Builds the bundles of the pages and of `check`, and caches them until their
 * sources change.
 *
 * @module
 */
export { type DenoGraph, MIN_AGE, type Recipe, runDeno } from "../build.ts";
export {
  bundle,
  type BundleEntry,
  escapeInlineScript,
  isBundled,
} from "../bundle.ts";
export { appendLicenses } from "../licenses.ts";
export { runEsbuild } from "../esbuild.ts";
export { cachedBundle } from "../cache.ts";
