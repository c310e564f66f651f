/**
 * Builds the bundles of the pages and of `check`, and caches them until their
 * sources change.
 *
 * @module
 */
export { type Recipe, runDeno } from "../build.ts";
export {
  bundle,
  type BundleEntry,
  escapeInlineScript,
  isBundled,
} from "../bundle.ts";
export { appendLicenses, writeBundle } from "../bundler.ts";
export { cachedBundle } from "../cache.ts";
