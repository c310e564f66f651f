/**
 * The identities of the commands' bundles in the cache.
 *
 * @module
 */
import { type BundleKey } from "@glomers/bundles/manifest";

/** The usual cause of a failure is that the bundler cannot be downloaded. */
const RETRY_DELAY = 60 * 60 * 1000;

export const CHECK_BUNDLE: BundleKey = {
  name: "check",
  entry: `${import.meta.dirname}/entry.ts`,
  retryDelay: RETRY_DELAY,
};

export const SIMULATION_BUNDLE: BundleKey = {
  name: "simulation",
  entry: `${import.meta.dirname}/simulation/commands.ts`,
  retryDelay: RETRY_DELAY,
};
