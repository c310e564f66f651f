/**
 * Measures how long a learner waits for the lab's editor and its completions.
 *
 * @module
 */
import { type Browser } from "playwright-core";
import { median } from "@glomers/checkers/history";
import { editor, retryingBroadcast, Site } from "@glomers/test-support/browser";
import { openPage, pollPage } from "./page.ts";
import { atMost, type Row } from "./row.ts";

/** The number of measurements of each figure. */
const TIMES = 5;

/** Returns a script that sets `took` to the time until an element appears. */
const watchFor = (selector: string): string =>
  `{
  globalThis.took = undefined;
  let start = 0;
  addEventListener("keydown", (event) => start = event.timeStamp, { once: true });
  const look = () => {
    const root = document.querySelector(".text-editor")?.shadowRoot;
    if (root?.querySelector("${selector}")) took = performance.now() - start;
    else requestAnimationFrame(look);
  };
  look();
}`;

async function timeToOpen(browser: Browser, address: string): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < TIMES; i++) {
    await using page = await openPage(browser);
    await page.addInitScript(watchFor(".cm-content"));
    await page.goto(address);
    times.push(await pollPage(page, "globalThis.took"));
  }
  return median(times);
}

async function timeToComplete(
  browser: Browser,
  address: string,
): Promise<number> {
  await using page = await openPage(browser);
  await page.goto(address);
  await editor(page).fill(retryingBroadcast(5));
  await page.locator("[data-types=ready]").waitFor();
  const times: number[] = [];
  for (let i = 0; i <= TIMES; i++) {
    await page.keyboard.insertText(
      '\n(node: import("glomers").Node) => (node)',
    );
    await page.waitForTimeout(1000);
    await page.evaluate(watchFor(".cm-tooltip-autocomplete"));
    await page.keyboard.press(".");
    times.push(await pollPage(page, "globalThis.took"));
    await page.keyboard.insertText("id;");
  }
  // The first completion warms up the compiler.
  return median(times.slice(1));
}

export async function* editorRows(browser: Browser): AsyncGenerator<Row> {
  await using site = new Site();
  await site.serveLanguage();
  const { href } = site.address("#exercise/3c");
  yield atMost(1000, {
    area: "lab",
    figure: "time to first render, an exercise with its editor",
    value: await timeToOpen(browser, href),
    unit: "ms",
    peer: "from navigation until the code is editable, in a new page",
  });
  yield atMost(200, {
    area: "lab",
    figure: "a warm completion of a node's members",
    value: await timeToComplete(browser, href),
    unit: "ms",
    peer: "from the keystroke until the list is displayed",
  });
}
