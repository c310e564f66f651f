/** Tests the panel of the nodes' variables in the browser. */
import assert from "node:assert/strict";
import {
  findLowContrastText,
  seeVerdict,
  testRun,
  write,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

const PROGRAM = `export default function (node) {
  const log = [];
  node.serve("echo", {
    echo() {
      if (log.length < 2) log.push("<img src=x>");
      else log.length = 0;
      return { type: "echo_ok", echo: "wrong" };
    },
  });
}`;

testRun(
  "variables: the keyboard leads to the message that removed entries",
  "-w echo --program echo.ts --node-count 1 --rate 10 --time-limit 2 --seed a",
  async (page) => {
    await write(page, PROGRAM);
    await seeVerdict(page, "invalid");
    await page.getByRole("button", { name: "What happened" }).click();
    await page.getByRole("link", { name: "Variables" }).press("Enter");
    await page.keyboard.press("Home");
    const panel = page.getByRole("region", { name: "Variables" });
    await panel.getByLabel("Filter changes by kind").press("r");
    await panel.getByRole("button", { name: "Next change" }).press("Enter");

    const step = panel.getByRole("group", { name: "Step" });
    const selection = page.getByRole("complementary", { name: "Selection" });
    for (const part of [step, selection]) {
      const removals = part.locator("[data-change=removed]");
      await removals.nth(1).waitFor();
      assert.match(await removals.first().innerText(), /log\[0].*<img src=x>/);
      assert.match(await part.innerText(), /echo\.ts:[34]\b/);
    }
    const cell = panel.locator("[data-variable=log] [data-change=removed]");
    assert.equal(await cell.innerText(), "[]");
    assert.equal(await panel.locator("img").count(), 0);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      assert.deepEqual(await findLowContrastText(page), []);
    }
  },
  { viewport: { width: 1280, height: 720 }, ...needs("slow") },
);
