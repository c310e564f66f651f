/**
 * Helpers for benchmarks that run in a browser page.
 *
 * @module
 */
import { type Browser, type Page } from "playwright-core";

export const openPage = (browser: Browser): Promise<Page> =>
  browser.newPage({ viewport: { width: 1440, height: 900 } });

/**
 * Evaluates an expression in the page repeatedly until the result is a positive
 * number, and returns that number. Playwright's `waitForFunction` cannot be
 * used, because the page's content security policy blocks it.
 */
export async function pollPage(page: Page, question: string): Promise<number> {
  for (;;) {
    const value = Number(await page.evaluate(question));
    if (value > 0) return value;
    await page.waitForTimeout(20);
  }
}
