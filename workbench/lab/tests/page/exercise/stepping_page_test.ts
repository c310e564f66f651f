/** Browser tests of stepping through a failure beside the code. */
import assert from "node:assert/strict";
import { type Locator, type Page } from "playwright-core";
import { assertMentions, needs } from "@glomers/test-support";
import {
  editor,
  show,
  Site,
  testPage,
  write,
  wrongAnswer,
} from "@glomers/test-support/browser";
import {
  CLEARS_QUEUE,
  LOSES_UPDATE,
  OVERWRITES_COUNT,
  SKIPS_OFFSET,
} from "../wrong_answers.ts";

const viewport = { width: 1280, height: 720 };

const rowsOf = (page: Page): Locator => page.locator(".path-steps li");
const panelOf = (page: Page): Locator => page.locator(".step-panel");
const highlighted = (page: Page, hasText?: string): Locator =>
  page.locator(".cm-line[data-step=true]", { hasText });
const valueOf = (page: Page, name: string): Promise<string> =>
  panelOf(page).locator(`[data-variable=${name}] dd > code`).innerText();

const select = (page: Page, hasText: string | RegExp): Promise<void> =>
  rowsOf(page).filter({ hasText }).first().locator(".path-time").click();

const seeSelected = (page: Page, index: number): Promise<void> =>
  rowsOf(page).nth(index).and(page.locator("[aria-current]")).waitFor();

async function check(page: Page, code: string): Promise<void> {
  await write(page, code);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await rowsOf(page).first().waitFor();
}

/** Waits until scrolling has brought an element into view. */
const seeOnScreen = (locator: Locator): Promise<unknown> =>
  locator.elementHandle().then((handle) =>
    locator.page().waitForFunction((element) => {
      if (element === null) return false;
      const { x, y } = element.getBoundingClientRect();
      // The editor has its own shadow root.
      const root = element.getRootNode() as Document | ShadowRoot;
      return element.contains(
        root.elementFromPoint(x + 5, y + 5),
      );
    }, handle)
  );

testPage("a learner steps through a failure", async (t) => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/3c"), { viewport });
  const { page } = shown;
  const panel = panelOf(page);
  await check(page, CLEARS_QUEUE);

  await t.step(
    "a message that a request overtook has its sending time",
    async () => {
      const steps = await rowsOf(page).allInnerTexts();
      assert.match(steps.join("\n"), /gossip #\d+ \(sent at/);
    },
  );

  await t.step(
    "a click shows the line, the message and the changes",
    async () => {
      await select(page, "gossip_ok");
      await seeOnScreen(highlighted(page, "queue.clear"));
      assertMentions(await panel.locator("pre").innerText(), "gossip_ok");
      assert.deepEqual(Object.values(JSON.parse(await valueOf(page, "owed"))), [
        [],
      ]);
      assert.equal(await panel.locator("li[data-change=removed]").count(), 2);
      assert.deepEqual(await panel.locator("dt[data-change]").allInnerTexts(), [
        "owed",
      ]);
    },
  );

  await t.step("a message between nodes highlights both ends", async () => {
    await select(page, "gossip #");
    await highlighted(page, "node.on(gossip").waitFor();
    await highlighted(page, "node.rpc").waitFor();
  });

  await t.step(
    "stepping backward shows the same as stepping forward",
    async () => {
      await page.keyboard.press("Home");
      await highlighted(page, "broadcast({ message })").waitFor();
      assert.equal(JSON.parse(await valueOf(page, "seen")).length, 1);
      const count = await rowsOf(page).count();
      const texts: string[] = [];
      for (let i = 0; i < count; i++) {
        await seeSelected(page, i);
        texts.push(await panel.innerText());
        await page.keyboard.press("ArrowDown");
      }
      await seeOnScreen(rowsOf(page).last());
      await seeOnScreen(highlighted(page, "read_ok"));
      for (let i = count - 1; i >= 0; i--) {
        await seeSelected(page, i);
        assert.equal(await panel.innerText(), texts[i]);
        await page.keyboard.press("ArrowUp");
      }
    },
  );

  await t.step(
    "the buttons step, and Escape restores the console",
    async () => {
      await panel.getByRole("button", { name: "Next" }).click();
      await seeSelected(page, 1);
      await panel.getByRole("button", { name: "Previous" }).click();
      await seeSelected(page, 0);
      await page.keyboard.press("Escape");
      await page.getByRole("region", { name: "Console" }).waitFor();
      await highlighted(page).waitFor({ state: "detached" });
    },
  );

  await t.step(
    "edited code has no highlight, but the variables remain",
    async () => {
      await select(page, "gossip_ok");
      await highlighted(page).waitFor();
      await editor(page).press("Enter");
      await highlighted(page).waitFor({ state: "detached" });
      await select(page, "broadcast #");
      assert.equal(JSON.parse(await valueOf(page, "seen")).length, 1);
      assert.equal(await highlighted(page).count(), 0);
      assert.equal(await panel.locator("[role=group] button").count(), 0);
    },
  );

  await t.step("a new check clears the selection", async () => {
    await check(page, wrongAnswer);
    assert.equal(await panel.count(), 0);
  });

  await t.step("a lost message shows its sender", async () => {
    await select(page, /→ .* gossip #/);
    await highlighted(page, "node.rpc").waitFor();
    assert.equal(await highlighted(page).count(), 1);
    assert.equal(JSON.parse(await valueOf(page, "seen")).length, 1);
  });
  assert.deepEqual(shown.problems, []);
}, needs("slow"));

testPage("a failure of stage 5b can be inspected", async (t) => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/5b"), { viewport });
  const { page } = shown;
  await check(page, SKIPS_OFFSET);

  await t.step("a request to a store highlights its call", async () => {
    await select(page, "→ lin-kv cas");
    await highlighted(page, "store.cas").waitFor();
    await panelOf(page).locator("[data-call] [data-variable=key]").first()
      .waitFor();
  });

  await t.step("both views state the symptom once", async () => {
    const result = page.locator(".check-result");
    const headline = await result.locator("[data-finding]").innerText();
    const countHeadlines = async (): Promise<number> =>
      (await result.innerText()).split(headline).length - 1;
    const finding = await result.locator(".finding").innerText();
    assert.equal(await countHeadlines(), 1);
    await page.getByRole("button", { name: "Playback" }).click();
    await result.locator("[data-callout=finding]").waitFor({
      state: "attached",
    });
    assert.equal(await countHeadlines(), 1);
    assert.equal(await result.locator(".finding").innerText(), finding);
    assert.equal(await panelOf(page).count(), 0);
  });
  assert.deepEqual(shown.problems, []);
}, needs("slow"));

testPage("a wrong count does not blame the line that reads it", async () => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/4"), { viewport });
  const { page } = shown;
  await check(page, OVERWRITES_COUNT);
  await page.locator("[data-finding=wrong]").waitFor();
  assert.equal(await page.locator(".finding button.link").count(), 0);
}, needs("slow"));

testPage(
  "a failure opens on the step that overwrote a value",
  async () => {
    await using site = new Site();
    await using shown = await show(site.address("#exercise/4"), { viewport });
    const { page } = shown;
    await check(page, LOSES_UPDATE);
    const marked = await page.locator(".cm-line.marked").first().innerText();
    assert.match(marked, /await kv\.write/);
    assert.match(await panelOf(page).innerText(), /write/);
  },
  needs("slow"),
);
