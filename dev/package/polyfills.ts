/**
 * Adds the standard methods that the host lacks, and leaves those that it has.
 * On its own, core-js would replace `Function.prototype.toString` and every
 * method that deviates from the latest standard.
 *
 * @module
 */
// This import must come first, because it records the original built-ins.
import { restoreBuiltIns } from "./host_built_ins.ts";
import "@glomers/bundles/older-engines";

/**
 * A private `JSON` that supports exact numbers. The build imports it into every
 * bundle, where it shadows the global object.
 */
export const JSON: typeof globalThis.JSON = Object.create(
  Object.prototype,
  Object.getOwnPropertyDescriptors(globalThis.JSON),
);

/** `Iterator`, which is private in the same way if the host lacks it. */
export const Iterator: typeof globalThis.Iterator = globalThis.Iterator;

restoreBuiltIns();
