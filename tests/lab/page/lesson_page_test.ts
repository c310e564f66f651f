/** Lessons, as a person goes through them. */
import assert from "node:assert/strict";
import { lessons } from "../../../lessons/lessons.ts";
import { paleWords } from "../../support/browser/contrast.ts";
import {
  seeFinding,
  seeLost,
  seeVerdict,
  testRun,
  timeNow,
  until,
} from "../../support/browser/lab.ts";

const broadcast = lessons.find(({ id }) => id === "broadcast");

testRun(
  "lesson: from the list to a trial, to a moment, to the next step, and on to one's own program",
  "-w echo --program echo.ts --time-limit 1 --node-count 1 --seed x",
  async (page, t) => {
    assert.ok(broadcast);
    const { steps: [step, next] } = broadcast;
    const trial = step.claims.find((it) => "fails" in it);
    assert.ok(trial);
    const tried = page.getByRole("region", { name: "Try it" })
      .getByRole("button", { name: trial.trial });

    await t.step("a trial says what came of it once it was tried", async () => {
      await page.getByRole("link", { name: "Lessons" }).click();
      await page.getByRole("link", { name: step.title, exact: true }).click();
      await seeVerdict(page, "valid");
      assert.equal(await tried.innerText(), trial.trial);
      await tried.click();
      await seeLost(page, 15);
      await tried.locator("em.bad").waitFor();
      assert.match(page.url(), /#lesson\/broadcast\/1_tell_all&claim=2$/);
    });

    await t.step("it is asked only what comes of other trials", async () => {
      await page.getByRole("region", { name: "Try it" }).locator(
        "[data-guess=others]",
      ).waitFor();
    });

    await t.step("trials are in sight, whatever the screen", async () => {
      const trials = page.getByRole("region", { name: "Try it" });
      const on = page.getByRole("button", { name: `Next: ${next.title}` });
      for (const [width, height] of [[1440, 900], [1280, 720]]) {
        await page.setViewportSize({ width, height });
        const { y = Infinity, height: high = 0 } = await trials.boundingBox() ??
          {};
        const below = await on.boundingBox();
        assert.ok(y + high <= (below?.y ?? 0), `${height}: ${y} + ${high}`);
      }
    });

    await t.step("a time in the text moves the cluster there", async () => {
      const moment = page.locator(".text a[href^='#at=']").first();
      const seconds = Number(await moment.innerText());
      await moment.click();
      await until(
        async () => await timeNow(page) === Math.round(seconds * 1000),
        `the playhead is at ${seconds} s`,
      );
    });

    await t.step("the story opens where the value gets lost", async () => {
      await page.getByRole("button", { name: "What happened" }).click();
      await page.locator(".story [aria-current=step][data-message]").waitFor();
      assert.equal(
        await page.locator("[data-lesson] a")
          .getAttribute("href"),
        "#lesson/broadcast/2_until_heard",
      );
      await page.getByRole("button", { name: "Back to the lesson" }).click();
    });

    await t.step("a word of the glossary tells what it means", async () => {
      await page.getByRole("button", { name: "partition", exact: true }).press(
        "Enter",
      );
      assert.match(
        await page.getByRole("definition").innerText(),
        /^partition: \w/,
      );
      assert.deepEqual(await paleWords(page), []);
      await page.keyboard.press("Escape");
    });

    await t.step("on a phone the cluster stays while one reads", async () => {
      await page.setViewportSize({ width: 390, height: 844 });
      await page.evaluate("scrollTo(0, 900)");
      const box = await page.getByRole("region", { name: "The cluster" })
        .boundingBox();
      await page.getByRole("button", { name: "All settings" }).click();
      await until(
        () => page.evaluate("scrollY === 0"),
        "settings begin at their top",
      );
      await page.getByRole("button", { name: "Done" }).click();
      await page.setViewportSize({ width: 1280, height: 720 });
      assert.equal(box?.y, 0);
    });

    await t.step("a number in the text changes the setting", async () => {
      await page.locator(".text a[href^='#set?latency=']").first().click();
      await page.getByRole("button", { name: "200 ms latency" })
        .waitFor();
    });

    await t.step("whoever comes back goes on where they were", async () => {
      const words = page.getByRole("article", { name: step.title });
      await words.evaluate((it) => it.scrollTo(0, 300));
      await page.getByRole("button", { name: "What happened" }).click();
      await page.getByRole("button", { name: "Back to the lesson" }).click();
      assert.equal(await words.evaluate((it) => it.scrollTop), 300);
      await page.getByRole("button", { name: "All settings" }).click();
      await page.getByRole("button", { name: "Done" }).click();
      assert.equal(await words.evaluate((it) => it.scrollTop), 300);
    });

    await t.step("no code is cut off at the side", async () => {
      const cut = await page.locator(".lesson pre").evaluateAll((all) =>
        all.filter((it) => it.scrollWidth > it.clientWidth).length
      );
      assert.equal(cut, 0);
    });

    await t.step(
      "the next step begins at its top, and the last is done",
      async () => {
        const words = page.getByRole("article", { name: step.title });
        await words.evaluate((it) => it.scrollTo(0, 500));
        await page.getByRole("button", { name: `Next: ${next.title}` }).click();
        const after = page.getByRole("article", { name: next.title });
        await after.waitFor();
        assert.equal(await after.evaluate((it) => it.scrollTop), 0);
        await page.waitForURL(({ hash }) => hash.includes(next.id));
        await page.reload();
        await page.getByRole("link", { name: `1: ${step.title}, done` })
          .waitFor();
      },
    );

    await t.step("a lesson's program links to its lesson", async () => {
      await page.getByRole("button", { name: "Read and change" }).click();
      const link = page.getByRole("link", { name: "Read its lesson" });
      assert.equal(
        await link.getAttribute("href"),
        `#lesson/broadcast/${next.id}`,
      );
      await page.waitForURL(({ hash }) => !hash.startsWith("#lesson"));
      await page.goBack();
    });

    await t.step(
      "after the last step one writes a program, which is judged",
      async () => {
        const last = broadcast.steps[broadcast.steps.length - 1];
        await page.getByRole("link", { name: `6: ${last.title}` }).click();
        await page.getByRole("button", { name: "Now write your own" }).click();
        await page.waitForURL(({ hash }) => hash.includes("your_own.ts"));
        await seeFinding(page, "lost");
      },
    );

    await t.step("its name stays whole when it is changed", async () => {
      const name = page.getByRole("combobox", { name: "Program" });
      const before = await name.boundingBox();
      await page.locator(".cm-content").click();
      await page.keyboard.type(" ");
      await page.getByRole("button", { name: "Undo my changes" }).waitFor();
      // Room for "runs …", which stands there too briefly to be caught.
      await page.locator(".file [role=status]").evaluate((it) => {
        it.style.minWidth = "45px";
      });
      assert.equal((await name.boundingBox())?.width, before?.width);
    });

    await t.step("a small phone has room for the program", async () => {
      await page.setViewportSize({ width: 390, height: 660 });
      const { height = 0 } = await page.locator(".editor").boundingBox() ?? {};
      assert.ok(height >= 300, `${height} px`);
    });
  },
);
