/**
 * The identity of the bundle of `check` in the cache.
 *
 * @module
 */
import { type BundleKey } from "@glomers/bundles/manifest";

export const CHECK_BUNDLE: BundleKey = {
  name: "check",
  entry: `${import.meta.dirname}/entry.ts`,
  // The usual cause of a failure is that the bundler cannot be downloaded.
  retryDelay: 60 * 60 * 1000,
};
