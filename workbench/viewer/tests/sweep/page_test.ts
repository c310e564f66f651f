/** Tests the page of a sweep. */
import assert from "node:assert/strict";
import { settingsOf, spreadsOf, type Sweep } from "@glomers/search/sweep";
import {
  findLowContrastText,
  show,
  testPage,
} from "@glomers/test-support/browser";
import { folderWith } from "@glomers/test-support/system";
import { renderSweep } from "../../sweep/render_sweep.ts";
import { initialFilter, mainAxis, seriesOf } from "../../sweep/series.ts";
import { needs } from "@glomers/test-support";

const MARKUP = "</script><img src=x><!--";
const axes = [
  { name: "mode", values: ["push", MARKUP] },
  { name: "wait", values: ["100", "20", "50"] },
];

const sweepOf = (programs: string[]): Sweep => ({
  command: MARKUP,
  workload: "broadcast",
  stage: "3e",
  limits: { msgs_per_op: 20, stable_median_ms: 60 },
  programs,
  axes,
  seeds: 2,
  rows: settingsOf(axes).flatMap((setting) =>
    programs.map((program, i) => ({
      program,
      setting,
      verdicts: { valid: 1, invalid: 1, unknown: 0 },
      figures: spreadsOf([{
        ok: 1,
        answered: 1,
        msgsPerOp: 10 * (i + 1),
        stable: { median: +setting.wait, p99: 200, max: 300 },
      }]),
      problems: [{
        text: MARKUP,
        replay: `replay ${program} ${Object.values(setting)}`,
      }],
      replay: "",
      runs: [],
    }))
  ),
});

Deno.test("sweep page: a crowded grid starts with one ordered line per program", () => {
  const sweep = sweepOf(["a", "b", "c", "d"]);
  const axis = mainAxis(sweep);
  const series = seriesOf(sweep, axis, initialFilter(sweep, axis));
  assert.deepEqual(
    series.map(({ name, rows }) =>
      `${name}: ${rows.map(({ setting }) => setting.wait)}`
    ),
    sweep.programs.map((name) => `${name}, mode=push: 20,50,100`),
  );
});

testPage(
  "sweep page: it draws curves and bars offline, and names stay text",
  async () => {
    using folder = folderWith({
      "page.html": renderSweep(sweepOf([MARKUP, "b"])),
    });
    await using shown = await show(`${folder.path}/page.html`, {
      viewport: { width: 400, height: 800 },
    });
    const { page, problems } = shown;
    await page.getByRole("img", { name: "Messages per operation against wait" })
      .waitFor();
    assert.equal(await page.locator("canvas").count(), 5);
    await page.locator("summary").click();
    await page.locator("details canvas").first().waitFor();
    assert.equal(await page.locator("canvas").count(), 8);
    await page.getByRole("button", { name: "mode" }).click();
    const width = async (i: number) =>
      (await page.locator(".sweep-track div").nth(i).boundingBox())!.width;
    assert.equal(Math.round(await width(1) / await width(0)), 2);
    assert.equal(await page.locator("pre").first().textContent(), MARKUP);
    assert.equal(await page.locator("img").count(), 0);
    assert.ok(
      await page.evaluate<number>("document.documentElement.scrollWidth") <=
        400,
    );
    assert.deepEqual([...problems, ...await findLowContrastText(page)], []);
  },
  needs("slow"),
);
