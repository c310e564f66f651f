/** Tests the workloads' own charts in headless Chromium. */
import assert from "node:assert/strict";
import { counter } from "@glomers/solutions";
import {
  seeReport,
  show,
  simulateAndStore,
  testPage,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

const NARROW = { width: 1000, height: 900 };

testPage(
  "chart: a chart shrinks with the window, and a click selects a read",
  async () => {
    using run = await simulateAndStore(
      counter,
      "-w g-counter --node-count 3 --rate 20 --time-limit 2",
    );
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    await seeReport(page, "g-counter");
    const chart = page.getByRole("img", { name: /^The sums that were read/ })
      .first();
    await chart.locator("canvas").waitFor();

    await page.setViewportSize(NARROW);
    await page.waitForFunction(
      "document.querySelector('.plot canvas').getBoundingClientRect().right <= innerWidth",
    );

    // The final reads have the latest time and the highest sum.
    const area = chart.locator(".u-over");
    const box = await area.boundingBox();
    assert.ok(box);
    await area.click({
      position: { x: box.width * 0.99, y: box.height * 0.07 },
    });
    await page.getByRole("complementary", { name: "Selection" })
      .locator("[data-f=read]").waitFor();
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);

testPage(
  "chart: in a plot of the whole run, a drag zooms the diagram and a click selects a point",
  async () => {
    using run = await simulateAndStore(
      counter,
      "-w g-counter --node-count 3 --rate 20 --time-limit 2",
    );
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    await seeReport(page, "g-counter");
    await page.getByRole("tab", { name: "Latency" }).click();
    const area = page.locator(".chart .u-over").first();
    await area.hover();
    const box = await area.boundingBox();
    assert.ok(box);

    await page.mouse.down();
    await page.mouse.move(box.x + box.width * 0.75, box.y + box.height / 2);
    await page.mouse.up();
    const zoomed = await page.locator(".chart-window div").first()
      .boundingBox();
    assert.ok(zoomed);
    assert.ok(Math.abs(zoomed.width / box.width - 0.25) < 0.02);

    // The final reads have the latest time and the lowest latency.
    await area.click({
      position: { x: box.width * 0.99, y: box.height * 0.89 },
    });
    await page.getByRole("complementary", { name: "Selection" })
      .locator("[data-f=read]").waitFor();
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);
