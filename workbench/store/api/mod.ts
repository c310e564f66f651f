/**
 * The folders of stored runs, and the formats of their files.
 *
 * @module
 */
export { toEdn } from "../edn.ts";
export { isLongAndValid, type RunExtent } from "../long_runs.ts";
export { ReportSpace } from "../report_space.ts";
export {
  authorOf,
  dateOf,
  isInProgress,
  lockRun,
  REPORT,
  RUN,
  SWEEPS,
} from "../run_folder.ts";
export { latestRun, LINKS } from "../links.ts";
export { formatMaelstromEnding } from "../results_edn.ts";
export {
  makeStoreFolder,
  newEntryName,
  redirectStore,
  removeRuns,
  Store,
  StoredFile,
} from "../store.ts";
export {
  describeTruncation,
  type Stored,
  storedOptions,
  storedResults,
} from "../stored_formats.ts";
