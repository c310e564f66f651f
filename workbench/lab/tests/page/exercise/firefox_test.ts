/**
 * Solves an exercise in Firefox ESR. Playwright drives only its own build of
 * Firefox, so this test uses Puppeteer.
 */
import assert from "node:assert/strict";
import { onPath } from "@glomers/test-support/system";
import { Site } from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

const ANSWER = "export default (node) => node.serve('echo', " +
  "{ echo: ({ echo }) => ({ type: 'echo_ok', echo }) });";

Deno.test(
  "in Firefox, the starter fails and an answer passes",
  needs("slow", "firefox"),
  async () => {
    const { launch } = await import("puppeteer-core");
    await using site = new Site();
    await using browser = await launch({
      browser: "firefox",
      executablePath: onPath("firefox"),
      defaultViewport: { width: 1440, height: 900 },
      timeout: 120_000,
    });
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const errors: unknown[] = [];
    page.on("pageerror", (error) => errors.push(error));
    const check = async (status: string): Promise<void> => {
      await page.locator(".exercise-actions .do:last-child").click();
      await page.waitForSelector(`.check-result[data-status=${status}]`);
    };

    await page.goto(site.address("#exercise/1").href);
    await check("failed");
    await page.locator(".editor >>> .cm-content").click();
    await page.keyboard.down("Control");
    await page.keyboard.press("a");
    await page.keyboard.up("Control");
    await page.keyboard.type(ANSWER);
    await check("passed");
    assert.deepEqual(errors, []);
  },
);
