/**
 * Measures how long a learner waits for the result of Check in the lab.
 *
 * @module
 */
import { type Browser, type Page } from "playwright-core";
import { median } from "@glomers/checkers/history";
import { retryingBroadcast, type Site } from "@glomers/test-support/browser";
import { openPage } from "./page.ts";
import { atMost, type Row } from "./row.ts";

/** The longest acceptable wait, in ms. */
const TARGET = 5000;
/** The number of checks that are measured for each program. */
const TIMES = 3;
/** The time after which a check counts as stuck, in ms. */
const TIMEOUT = 300_000;

/** Returns the CPU time that the browser's processes have used, in ms. */
async function cpuTime(browser: Browser): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  return 1000 * processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}

/** Presses Check and waits until the result has the expected status. */
async function check(page: Page, status: string): Promise<void> {
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await page.locator(".check-result[data-status=checking]").waitFor();
  await page.locator(`.check-result[data-status=${status}] .shown-run`)
    .waitFor({ timeout: TIMEOUT });
}

export async function* checkRows(
  browser: Browser,
  site: Site,
): AsyncGenerator<Row> {
  await using page = await openPage(browser);
  await page.goto(site.address("#exercise/3c").href);
  const programs = {
    failed: retryingBroadcast(5),
    passed: retryingBroadcast(Infinity),
  };
  for (const [status, code] of Object.entries(programs)) {
    await page.getByRole("textbox", { name: "Source code" }).fill(code);
    const cpuBefore = await cpuTime(browser);
    const times: number[] = [];
    for (let i = 0; i < TIMES; i++) {
      const start = performance.now();
      await check(page, status);
      times.push(performance.now() - start);
    }
    const cpu = (await cpuTime(browser) - cpuBefore) / TIMES;
    yield atMost(TARGET, {
      area: "lab",
      figure: `exercise 3c, time from Check until it has ${status}`,
      value: median(times),
      unit: "ms",
      peer: `${cpu.toFixed(0)} ms of CPU time in all browser processes`,
    });
  }
}
