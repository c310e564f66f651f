/** Checks that the terminal, the report and the lab explain a failure alike. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import { writeReport } from "@glomers/viewer/html";
import { assertMentions, needs } from "@glomers/test-support";
import { show, Site, testPage, write } from "@glomers/test-support/browser";
import { Learner } from "@glomers/test-support/system";
import { CLEARS_QUEUE } from "./wrong_answers.ts";

const CLEARING_LINE = "broadcast.ts:11";

const viewport = { width: 1280, height: 720 };

/** Removes the layout, and the stars with which the terminal marks a fault. */
const wordsOf = (text: string): string =>
  text.replaceAll("** ", "").replaceAll(/\s+/g, " ").trim();

const messagesIn = (text: string): string[] =>
  (text.match(/#\d+/g) ?? assert.fail(`no message in ${text}`)).toSorted();

/** Returns a page's path, and the lines below the same heading in the output. */
async function pathsIn(
  page: Page,
  output: string,
): Promise<[shown: string, printed: string]> {
  const steps = await page.getByRole("list", { name: "Path" }).innerText();
  const heading = await page.locator(".path-heading").last().innerText();
  assertMentions(output, heading);
  const [printed] = output.split(heading)[1].split(/\n(?! )/);
  return [wordsOf(steps), wordsOf(printed)];
}

/** Compares a page with the default output and with that of `--verbose`. */
async function assertSamePath(
  page: Page,
  brief: string,
  verbose: string,
): Promise<void> {
  // The default output prints some replies on the lines of their requests.
  const [shown, printed] = await pathsIn(page, brief);
  assert.deepEqual(messagesIn(shown), messagesIn(printed));
  const more = page.locator(".explanation [aria-expanded]");
  if (await more.count() > 0) await more.click();
  assert.equal(...await pathsIn(page, verbose));
}

testPage("the report and the lab show the terminal's path", async (t) => {
  using learner = new Learner("typescript");
  learner.write("broadcast.ts", CLEARS_QUEUE);
  const { code, text } = await learner.glomers("3c");
  assert.equal(code, 1, text);
  const { text: verbose } = await learner.glomers("3c --verbose");
  const folder = `${learner.root}/store/latest`;

  await t.step("the report opens on the path and its diagram", async () => {
    await using shown = await show(await writeReport(folder), { viewport });
    const { page, problems } = shown;
    await assertSamePath(page, text, verbose);
    await page.locator(".path-diagram").waitFor();
    assert.ok(await page.locator(".path-arrow").count() > 0);
    const sizeOf = (selector: string, property: string) =>
      page.locator(selector).first().evaluate(
        (element, name) =>
          parseFloat(getComputedStyle(element).getPropertyValue(name)),
        property,
      );
    assert.ok(await sizeOf(".path-lanes", "grid-template-columns") > 70);
    assert.ok(await sizeOf(".run-summary > p", "font-size") < 20);
    // The highlight follows the playhead, which only the playback shows.
    const highlighted = page.locator(".story [aria-current]");
    assert.equal(await highlighted.count(), 0);
    await page.getByRole("button", { name: "Playback" }).click();
    await highlighted.waitFor();
    await page.getByRole("slider", { name: "Time", exact: true }).waitFor();
    assert.deepEqual(problems, []);
  });

  await t.step("the report names a damaged file", async () => {
    Deno.writeTextFileSync(`${folder}/explanation.json`, "{");
    await using shown = await show(await writeReport(folder));
    const alert = await shown.page.getByRole("alert").innerText();
    assertMentions(alert, "explanation.json");
  });

  await using site = new Site();
  await using shown = await show(site.address("#exercise/3c"), { viewport });
  const { page } = shown;

  await t.step("the path fills most of an exercise's result", async () => {
    await write(page, CLEARS_QUEUE);
    await page.getByRole("button", { name: "Check", exact: true }).click();
    await assertSamePath(page, text, verbose);
    const box = await page.locator(".explanation").boundingBox();
    assert.ok(box && box.height > viewport.height / 2);
    assert.ok(box.y + box.height <= viewport.height);
  });

  await t.step("a step links to its line in the editor", async () => {
    await page.getByRole("button", { name: CLEARING_LINE }).first().click();
    await page.locator(".cm-activeLine", { hasText: "queue.clear" }).waitFor();
  });

  await t.step("the exercise's report has the same path", async () => {
    const link = page.getByRole("link", { name: "Details" });
    await page.goto(site.address(await link.getAttribute("href") ?? "").href);
    await page.locator("#headline").waitFor();
    await assertSamePath(page, text, verbose);
  });
  assert.deepEqual(shown.problems, []);
}, needs("slow"));
