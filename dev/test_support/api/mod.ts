/**
 * Snapshots and other assertions on messages, the requirements of a test, and
 * the number of cases that a search tries. This module needs no permission.
 *
 * @module
 */
export { assertMentions } from "../assertions/mentions.ts";
export { withPosixPaths } from "../assertions/normalize.ts";
export { assertFileText, assertSnapshot } from "../assertions/snapshot.ts";
export { loadWording, NUMBERS } from "../assertions/wording.ts";
export { isAvailable, needs, rustForThreads } from "../system/requirements.ts";
export {
  listed,
  searchSeed,
  searchSeeds,
  sized,
} from "@glomers/solutions/sizes";
export { pairedWith, trials, triedOf, triedSeeds, tries } from "../tries.ts";
