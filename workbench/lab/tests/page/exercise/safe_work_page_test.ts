/** Browser tests of reloads, tabs, failing storage and keyboard-only use. */
import assert from "node:assert/strict";
import { type Locator, type Page } from "playwright-core";
import {
  downloadProject,
  editor,
  rightAnswer,
  show,
  Site,
  testPage,
  until,
  write,
  wrongAnswer,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

/** Defines a test that opens stage 3c with empty storage. */
function test(
  name: string,
  perform: (page: Page, t: Deno.TestContext) => Promise<void>,
  before?: string,
): void {
  testPage(`safe work: ${name}`, async (t) => {
    await using site = new Site();
    await using shown = await show(site.address("#exercise/3c"), { before });
    await editor(shown.page).waitFor();
    await perform(shown.page, t);
    assert.deepEqual(shown.problems, []);
  }, needs("unzip", "slow"));
}

const button = (page: Page, name: string): Locator =>
  page.getByRole("button", { name, exact: true });

const warning = (page: Page, reason: string): Locator =>
  page.getByRole("alert").filter({ hasText: reason });

const seeCode = (page: Page, text: string): Promise<void> =>
  editor(page).filter({ hasText: text }).waitFor();

const storedCode = (page: Page): Promise<string | null> =>
  page.evaluate(
    "localStorage.getItem('gossip-glomers.exercise.broadcast.typescript')",
  );

async function openSecondTab(page: Page): Promise<Page> {
  const [other] = await Promise.all([
    page.context().waitForEvent("page"),
    page.evaluate("void open(location.href, '_blank', 'noopener')"),
  ]);
  return other;
}

/** Uses up the storage quota with the key `filler`. */
const fillStorage = (page: Page): Promise<void> =>
  page.evaluate(`{
    let length = 0;
    for (let size = 2 ** 23; size >= 1; size /= 2) {
      try {
        localStorage.setItem("filler", "x".repeat(length + size));
        length += size;
      } catch (error) {
        if (error.name !== "QuotaExceededError") throw error;
      }
    }
  }`);

/**
 * Checks that the page would ask before a reload. A real dialog is unusable,
 * because the other test threads that share the browser would accept it.
 */
const assertAsksBeforeReload = (page: Page): Promise<void> =>
  until(
    () =>
      page.evaluate(
        "!dispatchEvent(new Event('beforeunload', { cancelable: true }))",
      ),
    "the page objects to a reload",
  );

const hasFocus = (target: Locator): Promise<boolean> =>
  target.evaluate((element) => element.matches(":focus"));

/** Moves the focus to a control with the keyboard alone. */
async function tabTo(target: Locator, key = "Tab"): Promise<void> {
  const page = target.page();
  for (let presses = 0; !await hasFocus(target); presses++) {
    assert.ok(presses < 100, `${key} does not reach ${target}`);
    if (await hasFocus(editor(page))) await page.keyboard.press("Escape");
    await page.keyboard.press(key);
  }
}

/** A program whose check is still running when the test continues. */
const ENDLESS = "export default function () { for (;;); }";

test("a reload during a check keeps the last keystroke", async (page) => {
  await write(page, ENDLESS);
  await page.keyboard.press("ControlOrMeta+Enter");
  await button(page, "Stop").waitFor();
  await page.keyboard.insertText(" // typed during the check");
  await page.reload();
  await seeCode(page, `${ENDLESS} // typed during the check`);
  assert.equal(await button(page, "Stop").count(), 0);

  await write(page, "const x = ;");
  await button(page, "Check").click();
  await editor(page).getByText("Unexpected token").waitFor();
});

test("two tabs on one stage keep each other's edits", async (page, t) => {
  await using other = await openSecondTab(page);

  await t.step("each tab continues the other's text", async () => {
    await write(page, "// one");
    await seeCode(other, "// one");
    await editor(other).press("ControlOrMeta+End");
    await other.keyboard.type(" two");
    await seeCode(page, "// one two");
  });

  await t.step("undo restores what the other tab replaced", async () => {
    await write(other, "// replaced");
    await seeCode(page, "// replaced");
    await editor(page).press("ControlOrMeta+z");
    await seeCode(other, "// one two");
  });

  await t.step("full storage is reported, and a reload asks", async () => {
    await fillStorage(page);
    await write(page, "// too long for the storage");
    await warning(page, "is full").waitFor();
    await assertAsksBeforeReload(page);
    await seeCode(page, "too long");
  });

  await t.step(
    "a late save replaces a newer edit only on request",
    async () => {
      await page.evaluate("localStorage.removeItem('filler')");
      await until(
        () => other.evaluate("localStorage.filler === undefined"),
        "both tabs have room",
      );
      await write(other, "// newer");
      await until(
        async () => await storedCode(page) === "// newer",
        "it saves",
      );
      await button(page, "Hint").click();
      assert.equal(await storedCode(page), "// newer");
      await warning(page, "another tab").waitFor();
      await button(page, "Replace the other tab's version").click();
      await seeCode(other, "too long");
      await warning(page, "not saved").waitFor({ state: "detached" });
    },
  );
});

test(
  "with disabled storage, the code can be checked and downloaded",
  async (page) => {
    await page.getByText("Not saved", { exact: true }).waitFor();
    await write(page, "const x = ;");
    await button(page, "Check").click();
    await editor(page).getByText("Unexpected token").waitFor();
    await page.getByRole("link", { name: "Lessons", exact: true }).click();
    await editor(page).waitFor({ state: "detached" });
    await warning(page, "blocks storage").waitFor();
    await page.goBack();
    await assertAsksBeforeReload(page);
    using project = await downloadProject(button(page, "Download"));
    assert.match(project.read("broadcast.ts"), /^const x = ;$/m);
  },
  `Object.defineProperty(globalThis, "localStorage", {
    get() { throw new DOMException("Access is denied", "SecurityError"); },
  });`,
);

test("a stage can be solved with the keyboard alone", async (page, t) => {
  const { keyboard } = page;
  const type = async (code: string): Promise<void> => {
    await tabTo(editor(page));
    await keyboard.press("ControlOrMeta+a");
    await keyboard.insertText(code);
  };
  const activate = async (name: string, key?: string): Promise<void> => {
    await tabTo(button(page, name), key);
    await keyboard.press("Space");
  };

  await t.step("the editor shows how to leave it", async () => {
    await type("// mine");
    assert.ok(await page.getByText("Escape, then Tab").isVisible());
  });

  await t.step("Escape and Tab leave a selection unchanged", async () => {
    await keyboard.press("ControlOrMeta+a");
    await keyboard.press("Escape");
    await keyboard.press("Tab");
    assert.equal(await storedCode(page), "// mine");
    assert.ok(!await hasFocus(editor(page)));
  });

  await t.step(
    "a reset focuses the editor, where it can be undone",
    async () => {
      await activate("Reset", "Shift+Tab");
      await activate("Reset my code");
      await seeCode(page, "export default");
      await until(() => hasFocus(editor(page)), "the editor has the focus");
      await keyboard.press("ControlOrMeta+z");
      await seeCode(page, "// mine");
    },
  );

  await t.step("a failure leads back to its line", async () => {
    await type(wrongAnswer);
    await activate("Check");
    await tabTo(page.getByRole("button", { name: /line \d+/ }).first());
    await keyboard.press("Space");
    await until(() => hasFocus(editor(page)), "the editor has the focus");
  });

  await t.step("a pass leads to the next stage", async () => {
    await type(rightAnswer);
    await keyboard.press("ControlOrMeta+Enter");
    await tabTo(page.getByRole("link", { name: /^Next/ }));
    await keyboard.press("Enter");
    await page.locator("[aria-current=step]", { hasText: "3d" }).waitFor();
    await tabTo(editor(page));
    assert.equal(await storedCode(page), rightAnswer);
  });
});
