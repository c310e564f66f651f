/**
 * Writes `report.html`, a self-contained page that shows a run and makes no
 * network requests.
 *
 * @module
 */
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";
import { plain } from "@glomers/checkers/findings";
import { messageOf } from "@glomers/maelstrom/basics";
import { INSTALLATION } from "@glomers/bundles/installation";
import { RunError } from "@glomers/common";
import { pack, type RunDocument } from "@glomers/analysis";
import { verdictLabel, verdictOf } from "./report/summary.ts";
import { VIEWER_STYLE_SHEETS } from "./report/style_sheets.ts";
import { bundle, escapeInlineScript } from "@glomers/bundles";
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
 * Renders a run as HTML. The fallback text comes before the code and the data,
 * so that a truncated file still shows an explanation.
 *
 * @throws {RunError} if bundling fails
 */
export async function render(run: RunDocument): Promise<string> {
  const style = VIEWER_STYLE_SHEETS.map((path) =>
    readFileSync(INSTALLATION + path, "utf8")
  ).join("");
  const data = await pack(run);
  const script = escapeInlineScript(bundle("report"));
  const [finding] = run.findings;
  const verdict = run.valid === true
    ? verdictOf(run)
    : finding === undefined
    ? verdictLabel(run.valid)
    : plain(finding.headline);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>${escape(`${verdict}: ${run.workload}`)}</title>
<style>${LOADING}</style>
</head>
<body>
<div id="page">
<div class="loading">
<p>Loading the run …</p>
<p class="late">If this message does not disappear, the file is damaged or incomplete.
To regenerate the report, run <code>glomers report FOLDER</code>, where FOLDER is the run's folder under store/.</p>
</div>
</div>
<noscript>This report requires JavaScript. Enable it and reload the page.</noscript>
<style>${style}</style>
<script type="module">${script}</script>
<script type="text/plain" id="run">${data}</script>
</body>
</html>
`;
}

/** The style of the loading message. Its second paragraph appears after 4 s. */
const LOADING = ".loading{margin:2em;font:15px system-ui,sans-serif}" +
  "@media(prefers-color-scheme:dark){html{background:#181e1c;color:#e8eeeb}}" +
  ".late{animation:late 0s 4s both}@keyframes late{from{visibility:hidden}}";

const escape = (text: string) =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
