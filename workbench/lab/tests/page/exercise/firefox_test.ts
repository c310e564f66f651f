/**
 * Solves and saves an exercise in Firefox ESR. Playwright drives only its own build of
 * Firefox, so this test uses Puppeteer.
 */
import assert from "node:assert/strict";
import { onPath } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";
import { ECHO, LabServer } from "./lab_server.ts";

Deno.test(
  "in Firefox, the starter fails and an answer passes and is saved",
  needs("slow", "firefox"),
  async () => {
    const { launch } = await import("puppeteer-core");
    await using lab = await new LabServer().start();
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

    await page.goto(lab.address("#exercise/1").href);
    await check("failed");
    await page.locator(".editor >>> .cm-content").click();
    await page.keyboard.down("Control");
    await page.keyboard.press("a");
    await page.keyboard.up("Control");
    await page.keyboard.type(ECHO);
    await check("passed");
    await lab.seeSaved("glomers.json", '"passed": true');
    assert.equal(lab.read("echo.ts"), ECHO);

    await lab.stop();
    await page.locator(".editor >>> .cm-content").click();
    await page.keyboard.type(" // offline");
    await page.waitForSelector(".lab > [role=alert]");
    await lab.start();
    await lab.seeSaved("echo.ts", " // offline");
    assert.deepEqual(errors, []);
  },
);
