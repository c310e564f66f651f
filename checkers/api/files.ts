/**
 * Reading history files into the contents that the `pipeline` entry point
 * checks.
 *
 * @module
 */
export { type Converter } from "../formats/convert.ts";
export { withFileLines } from "../formats/merge.ts";
export { type Chunks, type FilePart } from "../formats/read.ts";
export {
  type Contents,
  contentsOf,
  formatNames,
  historyOf,
  parseFiles,
  type ParseOptions,
} from "../pipeline/contents.ts";
export { converterStarter } from "../normalize/converter_starter.ts";
export { DATABASES, validateMapEntry } from "../normalize/mapping.ts";
