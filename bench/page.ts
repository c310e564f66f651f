/**
 * Helpers for benchmarks that run in a browser page.
 *
 * @module
 */
import { type Browser, type Page } from "playwright-core";

export const openPage = (browser: Browser): Promise<Page> =>
  browser.newPage({ viewport: { width: 1440, height: 900 } });

/**
 * Evaluates an expression until it has a value. The page's content security
 * policy rules out Playwright's `waitForFunction`.
 */
export async function pollPage(page: Page, question: string): Promise<number> {
  for (;;) {
    const value = Number(await page.evaluate(question));
    if (value > 0) return value;
    await page.waitForTimeout(20);
  }
}
