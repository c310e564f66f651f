/** A browser test of an exercise at the size of a phone. */
import assert from "node:assert/strict";
import {
  rightAnswer,
  show,
  Site,
  testPage,
  write,
} from "@glomers/test-support/browser";
import { LOSES_UPDATE } from "../wrong_answers.ts";
import { needs } from "@glomers/test-support";

testPage(
  "a phone shows the verdict of a failure with a long path",
  async () => {
    await using site = new Site();
    await using shown = await show(site.address("#exercise/4"), {
      viewport: { width: 375, height: 600 },
    });
    const { page } = shown;
    await page.getByRole("button", { name: "Code", exact: true }).click();
    await write(page, LOSES_UPDATE);
    await page.getByRole("button", { name: "Check", exact: true }).click();
    await page.locator("[data-status=failed] .path-steps").waitFor();
    assert.equal(await page.getByText("Damaging step:").count(), 1);

    const pane = await page.locator(".check-result").boundingBox();
    const verdict = await page.locator(".check-result header h2").boundingBox();
    assert(pane && verdict);
    assert(verdict.y >= pane.y, "the verdict has scrolled out of sight");
    assert(verdict.y + verdict.height <= pane.y + pane.height);

    const fields = await page.locator(".path-field").evaluateAll((spans) =>
      spans.map((span) => ({
        text: span.textContent,
        lines: span.getClientRects().length,
        overflows: span.getBoundingClientRect().right > innerWidth,
      }))
    );
    assert(fields.some(({ text }) => /^\{delta: \d+\}$/.test(text)));
    assert.deepEqual(
      fields.filter(({ lines, overflows }) => lines > 1 || overflows),
      [],
      "a field of a message is split or clipped",
    );
    assert.deepEqual(shown.problems, []);
  },
  needs("slow"),
);

testPage("a phone shows the whole title of the next stage", async () => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/3a"), {
    viewport: { width: 320, height: 600 },
  });
  const { page } = shown;
  await page.getByRole("button", { name: "Code", exact: true }).click();
  await write(page, rightAnswer);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  const overflow = await page.locator(".exercise-next a")
    .evaluate((link) => link.scrollWidth - link.clientWidth);
  assert.equal(overflow, 0);
}, needs("slow"));
