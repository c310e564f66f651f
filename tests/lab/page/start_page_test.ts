/** The first ten seconds, as a newcomer has them. */
import assert from "node:assert/strict";
import { paleWords } from "../../support/browser/contrast.ts";
import { show, testPage } from "../../support/browser/pages.ts";
import { Site } from "../../support/browser/site.ts";
import { type LiveWords } from "../../../lab/run/live_caption.ts";
import { lessons } from "../../../lessons/lessons.ts";
import { seeFinding } from "../../support/browser/lab.ts";

testPage(
  "start: a cluster lives, is broken by a click, and heals; then comes the lesson",
  async (t) => {
    await using site = new Site();
    await using shown = await show(site.address(""));
    const { page, complaints } = shown;
    const seeState = (state: LiveWords["state"]) =>
      page.locator(`h1[data-state=${state}]`).waitFor();
    const node = (says: string) =>
      page.getByRole("button", { name: says, exact: true });

    await t.step("numbers come, and the editor is not there yet", async () => {
      await seeState("healthy");
      const latest = page.locator(".just .token");
      const before = await latest.innerText();
      await latest.filter({ hasNotText: before }).waitFor();
      const asked: string[] = await page.evaluate(
        'performance.getEntriesByType("resource").map((it) => it.name)',
      );
      assert.deepEqual(asked.filter((it) => it.includes("editor")), []);
    });

    await t.step("its words can be read, light and dark", async () => {
      // Colours come at once.
      await page.emulateMedia({ reducedMotion: "reduce" });
      for (const colorScheme of ["dark", "light"] as const) {
        await page.emulateMedia({ colorScheme });
        assert.deepEqual(await paleWords(page), [], colorScheme);
        const [icon, ground] = await page.evaluate<string[]>(`[
          getComputedStyle(document.querySelector(".play path")).fill,
          getComputedStyle(document.querySelector(".play")).backgroundColor,
        ]`);
        assert.notEqual(icon, ground, colorScheme);
      }
    });

    await t.step(
      "who was killed forgot everything, until nodes compare notes",
      async () => {
        await node("kill n1").press("Enter");
        await seeState("down");
        await node("restart n1").press("Enter");
        await seeState("forgotten");
        await page.getByRole("link", {
          name: "Why are values lost? See lesson 3",
        })
          .waitFor();
        await page.getByRole("button", { name: "Turn on gossip" })
          .click();
        await seeState("converged");
        await page.getByRole("link", {
          name: "Why are values lost? See lesson 3",
        })
          .waitFor();
      },
    );

    await t.step("what matters is above the fold, on a phone too", async () => {
      for (const [width, height] of [[1280, 720], [390, 844]]) {
        await page.setViewportSize({ width, height });
        const { y = Infinity, height: high = 0 } =
          await page.getByRole("img").boundingBox() ?? {};
        assert.ok(y + high < height, `${width} x ${height}: ${y} + ${high}`);
        const wide = await page.evaluate("document.body.scrollWidth");
        assert.equal(wide, width);
      }
    });

    await t.step(
      "who asks why numbers get lost sees some get lost",
      async () => {
        await page.getByRole("link", { name: "Why are values lost?" }).click();
        await seeFinding(page, "lost");
        await page.goBack();
      },
    );

    await t.step("one button leads into the first lesson", async () => {
      await page.getByRole("link", { name: "Start here: lesson 1" }).click();
      await page.getByRole("article", { name: lessons[0].steps[0].title })
        .waitFor();
    });
    assert.deepEqual(complaints, []);
  },
);
