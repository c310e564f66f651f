/**
 * Reads a stored run and writes its HTML report.
 *
 * @module
 */
export { readStoredRun } from "../stored_run.ts";
export {
  render,
  renderFolder,
  saveReport,
  writeReport,
} from "../write_report.ts";
