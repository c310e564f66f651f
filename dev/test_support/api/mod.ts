/**
 * Snapshots and other assertions on messages, and the number of cases that a
 * search tries. This module needs no permission.
 *
 * @module
 */
export { assertMentions } from "../assertions/mentions.ts";
export { assertFileText, assertSnapshot } from "../assertions/snapshot.ts";
export { loadWording, NUMBERS } from "../assertions/wording.ts";
export { trials, triedOf, tries, TRIES_ALL } from "../tries.ts";
