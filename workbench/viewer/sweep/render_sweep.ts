/**
 * Renders the results of a sweep as one HTML file.
 *
 * @module
 */
import { type Sweep } from "@glomers/search/sweep";
import { htmlPage } from "../html_page.ts";

/** @throws {RunError} if bundling fails */
export function renderSweep(sweep: Sweep): string {
  // The page shows no single runs, so its size need not grow with the seeds.
  const rows = sweep.rows.map((row) => ({ ...row, runs: [] }));
  return htmlPage({
    title: `Sweep: ${sweep.stage ?? sweep.workload}`,
    subject: "sweep",
    data: JSON.stringify({ ...sweep, rows }).replaceAll("<", "\\u003c"),
    entry: "sweep",
    styleSheets: [
      "workbench/viewer/report/style.css",
      "workbench/viewer/sweep/sweep.css",
    ],
    remedy: "Run the sweep again.",
  });
}

/** Returns the results in a sweep's page. @throws {SyntaxError} if it is damaged */
export function sweepIn(html: string): Sweep {
  const data = / id="sweep">([^<]*)<\/script>\s*<\/body>/.exec(html)?.[1];
  if (data !== undefined) return JSON.parse(data);
  throw new SyntaxError("The sweep's page is incomplete. Run the sweep again.");
}
