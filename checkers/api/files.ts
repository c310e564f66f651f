/**
 * Reading the records of history files, without interpreting them.
 *
 * @module
 */
export { type Converter, convertRecords } from "../formats/convert.ts";
export { fold, type Role, ROLES } from "../formats/field_names.ts";
export { mergeRecords, withFileLines } from "../formats/merge.ts";
export {
  type Chunks,
  type FilePart,
  type FormatInfo,
  formats,
  readRecords,
  type Records,
} from "../formats/read.ts";
export { textLines } from "../formats/text_lines.ts";
