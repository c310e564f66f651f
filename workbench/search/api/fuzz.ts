/**
 * Chooses runs in search of a failure, at random or exhaustively.
 *
 * @module
 */
export { ExhaustiveSearch, type SearchLevel } from "../fuzz/exhaustive.ts";
export {
  parseSearchSpace,
  searchSpaceFlags,
  searchSpaceOf,
} from "../fuzz/fuzz_flags.ts";
export { fuzz, type FuzzResult, isFailure } from "../fuzz/fuzzer.ts";
export { captureFailure } from "../fuzz/saved/capture.ts";
export {
  formatSavedFailure,
  parseSavedFailure,
  type SavedFailure,
} from "../fuzz/saved/format.ts";
export { restoreFailure } from "../fuzz/saved/restore.ts";
export { withScript } from "../shrink/failing_run.ts";
export { defaultSearchSpace, type SearchSpace } from "../fuzz/search_space.ts";
export { type Range, type Totals } from "../fuzz/search_result.ts";
