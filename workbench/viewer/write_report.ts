/**
 * Writes `report.html`, a self-contained page that shows a run and makes no
 * network requests.
 *
 * @module
 */
import { renameSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";
import { plain } from "@glomers/checkers/findings";
import { messageOf } from "@glomers/maelstrom/basics";
import { RunError } from "@glomers/common";
import { pack, type RunDocument } from "@glomers/analysis";
import { verdictLabel, verdictOf } from "./report/summary.ts";
import { VIEWER_STYLE_SHEETS } from "./report/style_sheets.ts";
import { htmlPage } from "./html_page.ts";
import { REPORT } from "@glomers/store";
import { readStoredRun, type ReportContext } from "@glomers/store/stored-run";

/**
 * Writes a run's report into its folder, and returns the report's path.
 *
 * @throws {RunError} if a file cannot be read or written, or bundling fails
 */
export async function writeReport(
  folder: string,
  context?: ReportContext,
): Promise<string> {
  return saveReport(folder, await renderFolder(folder, context));
}

/**
 * Renders the run in a folder as HTML.
 *
 * @throws {RunError} if a file cannot be read, or bundling fails
 */
export const renderFolder = async (
  folder: string,
  context?: ReportContext,
): Promise<string> => render(await readStoredRun(folder, context));

/**
 * Saves a report in a run's folder, and returns its path. The write is atomic,
 * so a full disk never leaves a partial report.
 *
 * @throws {RunError} if the file cannot be written
 */
export function saveReport(folder: string, page: string): string {
  const path = `${folder}/${REPORT}`;
  const unfinished = `${path}.${process.pid}`;
  try {
    writeFileSync(unfinished, page);
    renameSync(unfinished, path);
    return path;
  } catch (error) {
    rmSync(unfinished, { force: true });
    throw new RunError(
      `Cannot write ${path}: ${messageOf(error)}`,
    );
  }
}

/**
 * Renders a run as HTML.
 *
 * @throws {RunError} if bundling fails
 */
export async function render(run: RunDocument): Promise<string> {
  const [finding] = run.findings;
  const verdict = run.valid === true
    ? verdictOf(run)
    : finding === undefined
    ? verdictLabel(run.valid)
    : plain(finding.headline);
  return htmlPage({
    title: `${verdict}: ${run.workload}`,
    subject: "run",
    data: await pack(run),
    entry: "report",
    styleSheets: VIEWER_STYLE_SHEETS,
    remedy:
      "To regenerate the report, run <code>glomers report FOLDER</code>, where FOLDER is the run's folder under store/.",
  });
}
