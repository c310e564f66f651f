/** A run's cluster, as a person sees and breaks it. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import { paleWords } from "../../support/browser/contrast.ts";
import {
  injected,
  openSettings,
  seek,
  seeVerdict,
  testRun,
  timeNow,
  until,
} from "../../support/browser/lab.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const flags = "-w broadcast --program lessons/broadcast/2_until_heard.ts " +
  "--node-count 5 --rate 10 --time-limit 5 --latency 20 --seed ring";

const button = (page: Page, name: string) =>
  page.getByRole("button", { name, exact: true });

testRun(
  "cluster: it is played, broken by hand, mended, and compared",
  flags,
  async (page, t) => {
    const done = page.getByRole("list", { name: "Faults you injected" });

    await t.step(
      "it plays at once; space ends that, keys step from event to event",
      async () => {
        const before = await timeNow(page);
        await until(async () => await timeNow(page) > before, "time passes");
        await page.keyboard.press(" ");
        await button(page, "Play").waitFor();
        await page.keyboard.press("Home");
        await page.keyboard.press(".");
        const first = await timeNow(page);
        await page.keyboard.press(".");
        await until(async () => await timeNow(page) > first, "on");
        await page.keyboard.press(",");
        await until(async () => await timeNow(page) === first, "and back");
      },
    );

    await t.step(
      "a click on a node kills it at that moment; that can be taken back",
      async () => {
        await seek(page, 0.4);
        const at = await timeNow(page);
        const box = await button(page, "kill n1").boundingBox();
        assert.ok(box);
        await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
        const killedAt = Number(
          await injected(page, "kill").getAttribute("data-at"),
        );
        assert.ok(Math.abs(killedAt - at) < 10, `${killedAt} ms`);
        await button(page, "restart n1").waitFor({ state: "attached" });
        await done.getByRole("button", { name: "Undo" }).click();
        await button(page, "kill n1").waitFor({ state: "attached" });
      },
    );

    await t.step(
      "the menu has what a click does not do, for the keyboard too",
      async () => {
        const menu = page.getByRole("menu");
        await button(page, "kill n2").focus();
        await page.keyboard.press("m");
        wording.assert(
          t,
          (await menu.getByRole("menuitem").allInnerTexts()).join("\n"),
        );
        await page.keyboard.press("ArrowDown");
        await page.keyboard.press("Enter");
        await injected(page, "pause").waitFor();
        await button(page, "resume n2").focus();
        await page.keyboard.press("m");
        await page.keyboard.press("Escape");
        await menu.waitFor({ state: "detached" });
        await done.getByRole("button", { name: "Undo" }).click();
        await done.waitFor({ state: "detached" });
      },
    );

    await t.step(
      "on a phone the menu is whole, and a deed is taken back",
      async () => {
        await page.setViewportSize({ width: 390, height: 844 });
        await button(page, "kill n1").press("m");
        const menu = await page.getByRole("menu").boundingBox();
        assert.ok(menu && menu.x + menu.width <= 391, JSON.stringify(menu));
        await page.keyboard.press("Enter");
        await done.getByRole("button", { name: "Undo" }).click();
        await done.waitFor({ state: "detached" });
        await page.setViewportSize({ width: 1440, height: 900 });
      },
    );

    await t.step("a link is cut, and mended", async () => {
      await button(page, "cut n0 – n3").press("Enter");
      await seek(page, 0.6);
      await button(page, "heal n0 – n3").press("Enter");
      await injected(page, "heal").waitFor();
      for (let n = 0; n < 2; n++) {
        await done.getByRole("button", { name: "Undo" }).first().click();
        await until(
          async () => await done.getByRole("listitem").count() === 1 - n,
          "it is taken back",
        );
      }
    });

    await t.step(
      "settings are in sight whole, and readable, on a small screen",
      async () => {
        await page.setViewportSize({ width: 1280, height: 720 });
        await openSettings(page);
        const cut = await page.locator(".controls .label, .controls select")
          .evaluateAll((all) =>
            all.filter((it) => it.scrollWidth > it.clientWidth + 1)
              .map((it) => it.textContent)
          );
        assert.deepEqual(cut, []);
        assert.deepEqual(await paleWords(page), []);
        await page.getByText("./run.sh workbench simulate").waitFor();
      },
    );

    await t.step("a crowd of 25 is drawn", async () => {
      const nodes = page.getByRole("spinbutton", { name: "Nodes" });
      await nodes.fill("25");
      await nodes.blur();
      await button(page, "kill n24").waitFor({ state: "attached" });
      const said = await page.locator(".say").boundingBox();
      const ring = await page.locator(".round").boundingBox();
      assert.ok(
        said && ring && said.y + said.height <= ring.y + 1,
        "words on nodes",
      );
      await nodes.fill("5");
      await nodes.blur();
      await button(page, "kill n24").waitFor({ state: "detached" });
    });

    await t.step(
      "two clusters are on one clock: before and after",
      async () => {
        await button(page, "Compare with another setting").click();
        await button(page, "Change a setting").click();
        await page.getByRole("combobox", { name: "Challenge" })
          .selectOption("3a");
        const after = page.getByRole("region", { name: "After" });
        await after.getByText("1 node, ").waitFor();
        await page.getByRole("region", { name: "Before" }).getByText(
          "5 nodes, ",
        )
          .waitFor();
        // The learner's program is judged, not another one.
        await after.getByText("2_until_heard.ts").waitFor();
      },
    );
  },
);

testRun(
  "cluster: a program that is chosen is judged by what it is for, and by the way shows how it failed",
  flags,
  async (page) => {
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("counter.ts");
    await page.getByText("All settings").waitFor();
    await seeVerdict(page, "valid");
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("lessons/counter/1_read_then_write.ts");
    await seeVerdict(page, "invalid");
    await page.locator(".say").getByRole("button").first().click();
    await page.getByRole("heading", { name: "All messages" }).waitFor();
    await page.getByRole("button", { name: "Back to the program" }).click();
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("lessons/echo/your_own.ts");
    await page.locator("details.log summary").click();
    await page.locator("details.log pre").getByText(/n0: .*Please echo \d+/)
      .waitFor();
  },
);
