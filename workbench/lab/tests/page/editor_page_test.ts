/** Browser tests of the editor, under the page's Content Security Policy. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { type Page } from "playwright-core";
import {
  editor,
  type PageSettings,
  testRun,
  write,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

// cspell:ignore nserv

const root = new URL("../../../../", import.meta.url);
const original = readFileSync(new URL("echo.ts", root), "utf8");

const test = (
  name: string,
  act: (page: Page) => Promise<void>,
  settings?: PageSettings,
) =>
  testRun(
    `editor: ${name}`,
    "-w echo --node-count 1 --time-limit 1 --seed editor --program echo.ts",
    async (page) => {
      await editor(page).waitFor();
      await act(page);
    },
    // Bundling the editor takes longer than most test files.
    { ...settings, ...needs("slow") },
  );

const inlineError = (page: Page) => page.locator(".sentence");

/**
 * Moves the cursor to the end of the first line that contains `text`, and
 * returns the line number.
 */
async function goTo(page: Page, text: string): Promise<number> {
  const line = original.split("\n").findIndex((content) =>
    content.includes(text)
  );
  assert.ok(line >= 0, text);
  await editor(page).focus();
  await page.keyboard.press("ControlOrMeta+Home");
  for (let i = 0; i <= line; i++) {
    if (i > 0) await page.keyboard.press("ArrowRight");
    // In a wrapped line, the first press stops at the end of the first row.
    await page.keyboard.press("End");
    await page.keyboard.press("End");
  }
  return line + 1;
}

/**
 * Returns the editor's text. The program is short, so every line is rendered.
 */
const textNow = async (page: Page): Promise<string> =>
  (await editor(page).locator(".cm-line").allInnerTexts())
    .map((content) => content.replace(/\n$/, "")).join("\n");

test(
  "fast typing loses no input, and a syntax error is marked at its line",
  async (page) => {
    const line = await goTo(page, "export default function");
    await page.setViewportSize({ width: 1024, height: 720 });
    const top = async () => (await page.locator(".editor").boundingBox())?.y;
    const before = await top();
    await page.keyboard.type("\nconst = 3;");
    await inlineError(page).getByText(
      new RegExp(`\\b${line + 1}\\b.*Unexpected token`),
    )
      .waitFor();
    assert.equal(await page.locator(".cm-lint-marker-error").count(), 1);
    const lines = original.split("\n");
    assert.equal(
      await textNow(page),
      [...lines.slice(0, line), "  const = 3;", ...lines.slice(line)].join(
        "\n",
      ),
    );
    assert.equal(await top(), before, "the text stays where it is");
    const changed = page.locator(".cm-lineNumbers .changed");
    assert.deepEqual(await changed.allInnerTexts(), [`${line + 1}`]);
    await page.getByRole("button", { name: "Undo my changes" }).click();
    await changed.waitFor({ state: "detached" });
    await inlineError(page).waitFor({ state: "detached" });
    assert.equal(await textNow(page), original);
    await editor(page).focus();
    await page.keyboard.press("ControlOrMeta+z");
    await inlineError(page).waitFor();
  },
);

test("an error that the program throws is shown at its line", async (page) => {
  const line = await goTo(page, "export default function");
  await page.keyboard.type("\nthrow new Error(`oh no`);");
  await inlineError(page).getByText("Error: oh no").waitFor();
  await page.keyboard.press("ControlOrMeta+Home");
  const marked = page.locator(".cm-line:has(+ .sentence)");
  assert.match(await marked.innerText(), /throw new Error/);
  const lines = await editor(page).locator(".cm-line").allInnerTexts();
  assert.match(lines[line], /throw new Error/);

  // An error thrown by the library points to the calling line.
  await goTo(page, "export default function");
  await page.keyboard.insertText(" node.every(() => {}, 1000);");
  const alert = page.getByRole("alert").filter({ hasText: "every" });
  assert.match(await alert.innerText(), new RegExp(`\\b${line}\\b`));
  assert.doesNotMatch(await page.locator("main").innerText(), /blob:/);
  await page.locator("summary", { hasText: "API reference" }).click();
  await page.locator(".api-reference").getByText("node.every(").waitFor();
});

test(
  "a forbidden call at startup is reported at its line and below the editor",
  async (page) => {
    const line = await goTo(page, "export default function");
    await page.keyboard.type("\nfetch('x');");
    const message = /fetch\(\).*node\.send\(\)/;
    await inlineError(page).getByText(message).waitFor();
    const marked = page.locator(".cm-line:has(+ .sentence)");
    assert.match(await marked.innerText(), /fetch/);
    await page.getByRole("alert").filter({ hasText: message })
      .filter({ hasText: new RegExp(`\\b${line + 1}\\b`) }).waitFor();
  },
);

test(
  "search and autocompletion work under the Content Security Policy",
  async (page) => {
    await goTo(page, "import");
    await page.keyboard.type("\nserv");
    await page.keyboard.press("Control+ ");
    await page.getByRole("option", { name: "serve" }).waitFor();
    await page.keyboard.press("Escape");
    await page.keyboard.press("ControlOrMeta+f");
    await page.keyboard.type("echo");
    await page.locator(".cm-searchMatch").first().waitFor();
  },
);

test(
  "Tab indents, and Escape followed by Tab leaves the editor",
  async (page) => {
    await goTo(page, "export default function");
    await page.keyboard.type("\n");
    await page.keyboard.press("Tab");
    assert.match(await textNow(page), /\n {4}\n/);
    await page.keyboard.press("Escape");
    await page.keyboard.press("Tab");
    const isIn = 'document.activeElement.matches(".text-editor")';
    assert.equal(await page.evaluate(isIn), false);
  },
);

test("Control-Enter runs the program again", async (page) => {
  // Count within one turn of the event loop, so that no other run can start.
  const started = await page.evaluate<number>(`(() => {
    const before = globalThis.jobs;
    const { shadowRoot } = document.querySelector(".text-editor");
    shadowRoot.querySelector(".cm-content").dispatchEvent(
      new KeyboardEvent("keydown", { key: "Enter", ctrlKey: true }),
    );
    return globalThis.jobs - before;
  })()`);
  assert.equal(started, 1);
  assert.equal(await textNow(page), original);
}, {
  before: `globalThis.jobs = 0;
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (...args) {
      globalThis.jobs++;
      return postMessage.apply(this, args);
    };`,
});

test(
  "editing the program that a URL opens keeps the saved draft",
  async (page) => {
    const button = (name: string) => page.getByRole("button", { name });
    const shows = (text: string) => editor(page).getByText(text).waitFor();
    await page.evaluate("localStorage.clear()"); // Other tests leave drafts.
    const unedited = page.url();
    await write(page, "// first");
    await page.keyboard.type(" draft");
    await page.waitForURL((url) => url.href !== unedited);
    assert.equal(await button("Other draft").count(), 0);

    await page.goto(unedited);
    await button("Restore my changes").waitFor();
    await shows("export default function");
    await write(page, "// second draft");
    await button("Other draft").click();
    await shows("// first draft");
    await button("Other draft").click();
    await shows("// second draft");

    await button("Undo my changes").click();
    await button("Restore my changes").click();
    await shows("// first draft");
    assert.equal(await button("Other draft").count(), 0);
  },
);
