/**
 * The standard streams of a command, and the lines that show its progress.
 *
 * @module
 */
export {
  ERASE,
  pollActivity,
  showActivity,
  startActivityLine,
} from "../activity_line.ts";
export { Progress, ProgressLine } from "../progress.ts";
export {
  guardOutput,
  onOutputFailure,
  SHARED_TERMINAL_VARIABLE,
  writeTrusted,
} from "../standard_streams.ts";
export { StatusLine } from "../status_line.ts";
