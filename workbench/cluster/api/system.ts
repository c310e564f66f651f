/**
 * Executables and child processes: what kind of program a file is, where Deno
 * is, and how to inspect or stop a process.
 *
 * @module
 */
export {
  downloadDenoWith,
  DOWNLOADED_DENO,
  hasDeno,
  requireDeno,
  useDownloadedDeno,
} from "../nodes/deno_on_path.ts";
export {
  hasExecutePermission,
  howToBuild,
  isCompiled,
  namesDeno,
} from "../nodes/executable.ts";
export { readStat } from "../nodes/process_stat.ts";
export { JAVASCRIPT_FILE, scriptKindOf } from "../nodes/script_kind.ts";
export { signalGroup, Watchdog } from "../nodes/watchdog.ts";
