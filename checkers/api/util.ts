/**
 * Helpers for the keys, sums and compact storage of operations.
 *
 * @module
 */
export { looksKeyed, valueAtKey } from "../util/keyed.ts";
export { EventPacker } from "../util/packed_events.ts";
export { packJson } from "../util/packed_json.ts";
export { PossibleSums } from "../util/sums.ts";
