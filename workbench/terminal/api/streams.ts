/**
 * The standard streams of a command, and the lines that show its progress.
 *
 * @module
 */
export {
  pollActivity,
  showActivity,
  startActivityLine,
} from "../activity_line.ts";
export { Progress, ProgressLine } from "../progress.ts";
export {
  guardOutput,
  onOutputFailure,
  writeTrusted,
} from "../standard_streams.ts";
export { StatusLine } from "../status_line.ts";
