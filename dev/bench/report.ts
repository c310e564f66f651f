/**
 * Measures the size and the load time of a run's HTML report.
 *
 * @module
 */
import { type Browser } from "playwright-core";
import { median } from "@glomers/checkers/history";
import { readStoredRun } from "@glomers/store/stored-run";
import {
  CHROMIUM,
  launch,
  simulateAndStore,
  skipped,
} from "@glomers/test-support/browser";
import flood from "./nodes/flood.ts";
import { openPage, pollPage } from "./page.ts";
import { atMost, type Row } from "./row.ts";

const area = "report";

/**
 * Returns the flags of challenge 3d. With these flags, the benchmark's `flood`
 * node program sends 48 messages per broadcast value.
 */
const run3d = (seconds: number) =>
  "-w broadcast --node-count 25 --rate 100 --latency 100 --topology tree4 " +
  `--time-limit ${seconds}`;

/** Returns the time from opening a report until its diagram is drawn, in ms. */
async function firstPicture(browser: Browser, file: string): Promise<number> {
  const page = await openPage(browser);
  // The page records the time itself, because polling it would add a delay.
  await page.addInitScript(`
    const look = () => {
      const canvas = document.querySelector(".diagram canvas");
      const isDrawn = canvas && canvas.width > 300;
      if (isDrawn) requestAnimationFrame(() => drawn = performance.now());
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);`);
  await page.goto(`file://${file}`);
  const ms = await pollPage(page, "globalThis.drawn");
  await page.close();
  return ms;
}

export async function* rows(): AsyncGenerator<Row> {
  using short = await simulateAndStore(flood, run3d(22));
  const file = await short.report();
  const { messages } = await readStoredRun(short.folder);
  const count = (messages?.count ?? 0).toLocaleString("en");
  yield atMost(3, {
    area,
    figure: `3d, size of a report with ${count} messages`,
    value: Deno.statSync(file).size / 1e6,
    unit: "MB",
    peer: "small enough for an email attachment",
  });
  if (CHROMIUM === undefined) {
    console.error(
      skipped("the rendering time and frame rate are not measured"),
    );
  } else {
    const browser = await launch();
    const times: number[] = [];
    for (let i = 0; i < 5; i++) times.push(await firstPicture(browser, file));
    yield atMost(1000, {
      area,
      figure: `3d, ${count} messages, time to first render`,
      value: median(times),
      unit: "ms",
      peer: "no noticeable delay",
    });
    await browser.close();
  }
}
