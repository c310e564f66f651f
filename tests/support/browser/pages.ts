/**
 * Tests that open pages, in one browser for all tests.
 *
 * @module
 */
import assert from "node:assert/strict";
import { type Browser, type Page } from "playwright-core";
import {
  CHROMIUM,
  type Opened,
  type PageSettings,
  skipped,
  Tab,
} from "./chromium.ts";
import { connect } from "./shared_browser.ts";
import { TRIES_ALL } from "../tries.ts";

if (CHROMIUM === undefined) console.log(skipped("no page was opened"));

let browser: Promise<Browser> | undefined;

Deno.test.afterAll(async () => await (await browser)?.close());

/** Tabs that nobody looks at: a new one takes far more than a new address. */
const idle: Tab[] = [];

/** Opens a file, or what a server of ours has, in the browser. */
export async function show(
  path: string | URL,
  settings: PageSettings = {},
): Promise<Opened> {
  const tab = idle.pop() ?? await Tab.in(await (browser ??= connect()));
  return await tab.open(path, settings, async () => {
    await tab.clear();
    idle.push(tab);
  });
}

/** When a test is run. */
export interface TestSettings {
  /**
   * Only where all is tried, as each page takes seconds: what other tests would
   * mostly notice, too. @default false
   */
  readonly isForCi?: boolean;
}

/** A test that needs the browser, and is ignored if there is none. */
export function testPage(
  name: string,
  perform: (t: Deno.TestContext) => Promise<void>,
  { isForCi = false }: TestSettings = {},
): void {
  Deno.test({
    name,
    ignore: CHROMIUM === undefined || isForCi && !TRIES_ALL,
    fn: perform,
    // The browser is there before the test, and after it.
    sanitizeOps: false,
    sanitizeResources: false,
  });
}

/** Waits until a report is drawn, and returns whether its run is valid. */
export async function seeReport(
  page: Page,
  workload: string,
): Promise<boolean> {
  await page.getByRole("region", { name: "The cluster" }).waitFor();
  const title = await page.title();
  assert.ok(title.endsWith(`: ${workload}`), title);
  return await page.locator("[data-verdict]").getAttribute("data-verdict") ===
    "valid";
}
