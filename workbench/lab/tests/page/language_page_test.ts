/** Browser tests of the editor's language service on the static site. */
import assert from "node:assert/strict";
import { type Page, type Route } from "playwright-core";
import {
  editor,
  show,
  Site,
  testPage,
  write,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

const ILL_TYPED_ECHO = `import { type Node } from "glomers";
export default function echo(node: Node): void {
  const count: number = "none";
  const text = "sum: " + Promise.resolve(1);
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });

}`;

async function passCheck(page: Page): Promise<void> {
  await page.keyboard.press("ControlOrMeta+Enter");
  await page.locator(".check-result[data-status=passed]").waitFor();
}

testPage(
  "language: the editor explains code and never blocks a check",
  async () => {
    await using site = new Site();
    await site.serveLanguage();
    await using shown = await show(site.address("#exercise/1"));
    const { page } = shown;
    await write(page, ILL_TYPED_ECHO);
    const error = page.locator(".cm-lintRange-error");
    assert.equal(await error.innerText(), "count");
    await page.locator(".cm-lintRange-warning").first().hover();
    await page.locator(".cm-diagnostic-warning code", { hasText: "await" })
      .waitFor();
    await passCheck(page);
    assert.equal(await error.innerText(), "count");

    await error.hover();
    await page.locator(".description", { hasText: "count: number" }).waitFor();

    await editor(page).press("ArrowUp");
    await page.keyboard.type("node.");
    await page.getByRole("option", { name: "seqKv" }).waitFor();
    await page.keyboard.type("rp");
    await page.locator(".cm-completionInfo", { hasText: "Node.rpc" })
      .locator("p").first().waitFor();
    await page.getByRole("option", { name: "rpc", exact: true }).click();
    await page.keyboard.type('("n1", ');
    await page.locator(".signature b", { hasText: /^(request|body|message):/ })
      .waitFor();
    await page.keyboard.press("Escape");
    await page.locator(".signature").waitFor({ state: "detached" });
    assert.deepEqual(shown.problems, []);
  },
  needs("slow"),
);

testPage(
  "language: a failure to load is shown, and checks still run",
  async () => {
    await using site = new Site();
    await site.serveLanguage('throw new Error("damaged file");');
    await using shown = await show(site.address("#exercise/1"));
    await write(shown.page, ILL_TYPED_ECHO);
    await shown.page.getByRole("status").getByText("damaged file").waitFor();
    await passCheck(shown.page);
  },
  needs("slow"),
);

testPage(
  "language: a learner discovers messaging while the service loads",
  async () => {
    await using site = new Site();
    await site.serveLanguage();
    await using shown = await show(site.address("#exercise/3b"));
    const { page } = shown;
    await page.getByRole("region", { name: "Task" }).getByText("node.rpc(")
      .waitFor();
    const request = Promise.withResolvers<Route>();
    await page.route("**/language.js", request.resolve);
    await write(page, ILL_TYPED_ECHO);
    await editor(page).press("ArrowUp");
    await page.keyboard.type("node.", { delay: 50 });
    await (await request.promise).continue();
    const info = page.locator(".cm-completionInfo");
    await info.getByRole("heading", { name: "Throws" }).waitFor();
    assert.match(await info.innerText(), /^[^@]*Node\.on\b[^@]*$/);

    await page.keyboard.type("on; int");
    await info.getByText("const integer").waitFor();
    await page.getByRole("option", { name: /^integer/ }).click();
    await page.keyboard.insertText('; node.on("replicate", () => {});');
    assert.match(
      await editor(page).innerText(),
      /type Node, integer \}.*on; integer; node/s,
    );

    await page.keyboard.press("ControlOrMeta+Enter");
    const note = page.locator(".check-result p", { hasText: "See line" });
    assert.match(await note.innerText(), /"replicate"\. See line 6\.$/);
  },
  needs("slow"),
);
