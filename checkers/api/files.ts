/**
 * Reading history files into the contents that the `pipeline` entry point
 * checks.
 *
 * @module
 */
export { type Converter } from "../reading/formats/convert.ts";
export { withFileLines } from "../reading/formats/merge.ts";
export { type Chunks, type FilePart } from "../reading/formats/read.ts";
export {
  type Contents,
  contentsOf,
  formatNames,
  historyOf,
  parseFiles,
  type ParseOptions,
} from "../pipeline/contents.ts";
export { converterStarter } from "../reading/normalize/converter_starter.ts";
export { DATABASES, validateMapEntry } from "../reading/normalize/mapping.ts";
