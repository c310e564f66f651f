/**
 * Takes a picture of a sweep's charts for the docs.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Sweep } from "@glomers/search/sweep";
import { CHROMIUM, launch, skipped } from "@glomers/test-support/browser";
import { renderSweep } from "@glomers/viewer/sweep-html";

/** Hides all but the legend and the charts of the single figures. */
const STYLE =
  ".choices, h2, .sweep-charts:not(:last-child) { display: none !important } section { padding: 0 12px 12px }";

/** Writes `docs/pictures/NAME.png`, with a chart for each of the figures. */
export async function photographSweep(
  sweep: Sweep,
  keys: readonly string[],
  name: string,
): Promise<void> {
  if (CHROMIUM === undefined) {
    return console.error(skipped(`${name}.png was not updated`));
  }
  const rows = sweep.rows.map((row) => ({
    ...row,
    figures: Object.fromEntries(keys.map((key) => [key, row.figures[key]])),
  }));
  await using browser = await launch();
  const page = await browser.newPage({
    viewport: { width: 1180, height: 1400 },
  });
  await page.setContent(renderSweep({ ...sweep, rows }));
  const path = fileURLToPath(
    new URL(`../../docs/pictures/${name}.png`, import.meta.url),
  );
  await page.addStyleTag({ content: STYLE });
  await page.locator("section:has(.sweep-charts)").screenshot({ path });
  console.log(path);
}
