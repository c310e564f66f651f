/**
 * The explanation of a failure, and the wording that all its views share.
 *
 * @module
 */
export type { Explanation, TimelineEntry } from "../explanation/explanation.ts";
export {
  faultsHeading,
  formatTime,
  pathHeading,
  randomChoicesNote,
  shownEntries,
} from "../explanation/headings.ts";
