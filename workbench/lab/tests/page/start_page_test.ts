/** Browser test of the start screen. */
import assert from "node:assert/strict";
import {
  findLowContrastText,
  seeFinding,
  seek,
  show,
  Site,
  testPage,
  timeNow,
  until,
} from "@glomers/test-support/browser";
import { type LiveCaption } from "../../run/live_caption.ts";
import { lessons } from "@glomers/lessons";
import { needs } from "@glomers/test-support";

testPage(
  "start: the live cluster can be broken and repaired, and the screen links to the lessons",
  async (t) => {
    await using site = new Site();
    await using shown = await show(site.address(""));
    const { page, problems } = shown;
    const seeState = (state: LiveCaption["state"]) =>
      page.locator(`h1[data-state=${state}]`).waitFor();
    const node = (label: string) =>
      page.getByRole("button", { name: label, exact: true });

    await t.step(
      "values are broadcast, and the editor is not loaded",
      async () => {
        await seeState("healthy");
        const latest = page.locator(".just .token");
        const before = await latest.innerText();
        await latest.filter({ hasNotText: before }).waitFor();
        const resources: string[] = await page.evaluate(
          'performance.getEntriesByType("resource").map((entry) => entry.name)',
        );
        assert.deepEqual(resources.filter((url) => url.includes("editor")), []);
      },
    );

    await t.step(
      "the text has enough contrast in the light and dark themes",
      async () => {
        // Disable transitions, so that colors change immediately.
        await page.emulateMedia({ reducedMotion: "reduce" });
        for (const colorScheme of ["dark", "light"] as const) {
          await page.emulateMedia({ colorScheme });
          assert.deepEqual(await findLowContrastText(page), [], colorScheme);
          const [icon, ground] = await page.evaluate<string[]>(`[
          getComputedStyle(document.querySelector(".play path")).fill,
          getComputedStyle(document.querySelector(".play")).backgroundColor,
        ]`);
          assert.notEqual(icon, ground, colorScheme);
        }
      },
    );

    await t.step(
      "a restarted node is missing its values until gossip is turned on",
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

    await t.step("the picture follows the timeline and the steps", async () => {
      const picture = () =>
        page.evaluate<string>(
          'document.querySelector(".round canvas").toDataURL()',
        );
      await seek(page, 0.05);
      await seeState("healthy");
      const [time, earlier] = [await timeNow(page), await picture()];
      await page.keyboard.press(".");
      await until(
        async () => await picture() !== earlier,
        "the picture advances",
      );
      assert.ok(await timeNow(page) > time);
      await node("Previous event").click();
      await until(
        async () => await picture() === earlier,
        "the picture returns",
      );
      await page.keyboard.press("End");
      await seeState("converged");
    });

    await t.step("the cluster is above the fold, even on a phone", async () => {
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
      "the link about lost values opens a run that loses values",
      async () => {
        await page.getByRole("link", { name: "Why are values lost?" }).click();
        await seeFinding(page, "lost");
        await page.goBack();
      },
    );

    await t.step("the first path leads to the exercises", async () => {
      await page.locator(".ways a").first().click();
      await page.getByRole("heading", { name: "Exercises" }).waitFor();
      await page.goBack();
    });

    await t.step("another path opens the first lesson", async () => {
      await page.getByRole("link", { name: "Follow the lessons" }).click();
      await page.getByRole("article", { name: lessons[0].steps[0].title })
        .waitFor();
    });
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);
