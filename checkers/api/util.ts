/**
 * Small helpers for JSON with exact numbers, sums, lines of text and
 * truncation.
 *
 * @module
 */
export { countLeading } from "../util/count_leading.ts";
export { type Integer, isInteger, max, successor } from "../util/integers.ts";
export {
  canonicalJson,
  copyJson,
  floatText,
  NestingError,
  parseJson,
  parseNumbers,
  parseShallow,
  sameJson,
  stringifyJson,
} from "../util/json.ts";
export { looksKeyed, valueAtKey } from "../util/keyed.ts";
export { Lines, linesOf } from "../util/lines.ts";
export { EventPacker } from "../util/packed_events.ts";
export { packJson } from "../util/packed_json.ts";
export { acceptableSums } from "../util/sums.ts";
export { truncate, truncateWithLength } from "../util/truncate.ts";
