/** Browser tests of the cluster panel. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import {
  findLowContrastText,
  injected,
  openSettings,
  seek,
  seeVerdict,
  testRun,
  timeNow,
  until,
} from "@glomers/test-support/browser";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const flags = "-w broadcast --program lessons/broadcast/2_until_heard.ts " +
  "--node-count 5 --rate 10 --time-limit 5 --latency 20 --seed ring";

const button = (page: Page, name: string) =>
  page.getByRole("button", { name, exact: true });

testRun(
  "cluster: supports playback, manual faults and comparison",
  flags,
  async (page, t) => {
    const faultList = page.getByRole("list", { name: "Faults you injected" });

    await t.step(
      "playback starts automatically, space pauses it, and keys step between events",
      async () => {
        const before = await timeNow(page);
        await until(async () => await timeNow(page) > before, "time passes");
        await page.keyboard.press(" ");
        await button(page, "Play").waitFor();
        await page.keyboard.press("Home");
        await page.keyboard.press(".");
        const first = await timeNow(page);
        await page.keyboard.press(".");
        await until(async () => await timeNow(page) > first, "a step forward");
        await page.keyboard.press(",");
        await until(async () => await timeNow(page) === first, "a step back");
      },
    );

    await t.step(
      "clicking a node kills it at the playhead, and the kill can be undone",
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
        await faultList.getByRole("button", { name: "Undo" }).click();
        await button(page, "kill n1").waitFor({ state: "attached" });
      },
    );

    await t.step(
      "the menu offers more faults and works with the keyboard",
      async () => {
        const menu = page.getByRole("menu");
        await button(page, "kill n2").focus();
        await page.keyboard.press("m");
        await wording.assert(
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
        await faultList.getByRole("button", { name: "Undo" }).click();
        await faultList.waitFor({ state: "detached" });
      },
    );

    await t.step(
      "on a phone, the menu fits on the screen and a fault can be undone",
      async () => {
        await page.setViewportSize({ width: 390, height: 844 });
        await button(page, "kill n1").press("m");
        const menu = await page.getByRole("menu").boundingBox();
        assert.ok(menu && menu.x + menu.width <= 391, JSON.stringify(menu));
        await page.keyboard.press("Enter");
        await faultList.getByRole("button", { name: "Undo" }).click();
        await faultList.waitFor({ state: "detached" });
        await page.setViewportSize({ width: 1440, height: 900 });
      },
    );

    await t.step("a link can be cut and healed", async () => {
      await button(page, "cut n0 – n3").press("Enter");
      await seek(page, 0.6);
      await button(page, "heal n0 – n3").press("Enter");
      await injected(page, "heal").waitFor();
      for (let n = 0; n < 2; n++) {
        await faultList.getByRole("button", { name: "Undo" }).first().click();
        await until(
          async () => await faultList.getByRole("listitem").count() === 1 - n,
          "the fault is undone",
        );
      }
    });

    await t.step(
      "the settings are legible and not clipped on a small screen",
      async () => {
        await page.setViewportSize({ width: 1280, height: 720 });
        await openSettings(page);
        const clipped = await page.locator(".controls .label, .controls select")
          .evaluateAll((elements) =>
            elements.filter((element) =>
              element.scrollWidth > element.clientWidth + 1
            )
              .map((element) => element.textContent)
          );
        assert.deepEqual(clipped, []);
        assert.deepEqual(await findLowContrastText(page), []);
        await page.getByText("./run.sh simulate").waitFor();
      },
    );

    await t.step(
      "a cluster of 25 nodes is drawn below the verdict",
      async () => {
        const nodes = page.getByRole("spinbutton", { name: "Nodes" });
        await nodes.fill("25");
        await nodes.blur();
        await button(page, "kill n24").waitFor({ state: "attached" });
        const verdict = await page.locator(".run-summary").boundingBox();
        const ring = await page.locator(".round").boundingBox();
        assert.ok(
          verdict && ring && verdict.y + verdict.height <= ring.y + 1,
          "the verdict overlaps the nodes",
        );
        await nodes.fill("5");
        await nodes.blur();
        await button(page, "kill n24").waitFor({ state: "detached" });
      },
    );

    await t.step(
      "the comparison shows the runs before and after a change",
      async () => {
        await button(page, "Compare with another program or setting").click();
        await button(page, "Change a setting").click();
        await page.getByRole("combobox", { name: "Challenge" })
          .selectOption("3a");
        const after = page.getByRole("region", { name: "After" });
        await after.getByText("1 node, ").waitFor();
        await page.getByRole("region", { name: "Before" }).getByText(
          "5 nodes, ",
        )
          .waitFor();
        // Selecting a challenge must keep the learner's program.
        assert.equal(
          await after.getByRole("combobox", { name: "Program" }).inputValue(),
          "lessons/broadcast/2_until_heard.ts",
        );
      },
    );
  },
  needs("slow"),
);

testRun(
  "cluster: a selected program runs under its own workload and shows its report and log",
  flags,
  async (page) => {
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("counter.ts");
    await page.getByText("All settings").waitFor();
    await seeVerdict(page, "valid");
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("lessons/counter/1_read_then_write.ts");
    await seeVerdict(page, "invalid");
    await page.locator(".run-summary").getByRole("button").first().click();
    await page.getByRole("heading", { name: "All messages" }).waitFor();
    await page.getByRole("button", { name: "Back to the program" }).click();
    await page.getByRole("combobox", { name: "Program" })
      .selectOption("lessons/echo/your_own.ts");
    await page.locator("details.log summary").click();
    await page.locator("details.log pre").getByText(/n0: .*Please echo \d+/)
      .waitFor();
  },
  needs("slow"),
);
