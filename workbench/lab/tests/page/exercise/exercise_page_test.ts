/** Browser tests of the exercise screen on the static site. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import {
  downloadProject,
  editor,
  rightAnswer,
  SENDING_LINE,
  show,
  Site,
  testPage,
  write,
  wrongAnswer,
} from "@glomers/test-support/browser";
import { shell } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const button = (page: Page, name: string) =>
  page.getByRole("button", { name, exact: true });

const link = (page: Page, name: string | RegExp) =>
  page.getByRole("link", { name, exact: true });

/** Waits until the editor shows a text. */
const seeCode = (page: Page, text: string) =>
  editor(page).filter({ hasText: text }).waitFor();

testPage(
  "exercise: a learner fails 3c, fixes the code and moves on",
  async (t) => {
    await using site = new Site();
    await using shown = await show(site.address("#exercises"));
    const { page, problems } = shown;
    const result = page.getByRole("region", { name: "Result" });

    const checkSetup = async (statement: string) => {
      await write(page, `export default function (node) {\n${statement}\n}`);
      await button(page, "Check").click();
    };

    await t.step("a check uncovers the console", async () => {
      await page.setViewportSize({ width: 1280, height: 720 });
      await link(page, /^3c:/).click();
      await button(page, "API reference").click();
      await checkSetup("node.id;");
      await page.getByRole("region", { name: "Console" }).waitFor();
    });

    await t.step("a refused start shows its line", async () => {
      await result.getByRole("alert").getByText("node.id is not known")
        .waitFor();
      await button(page, "line 2").waitFor();
    });

    await t.step("errors omit the guard's class name", async () => {
      const assertPlain = async (call: string) => {
        await page.getByText(`${call} is not available`).filter({
          visible: true,
        }).first().waitFor();
        assert.doesNotMatch(
          await page.locator("main").innerText(),
          /MachineAccess/,
        );
      };
      await checkSetup("fetch('x');");
      await assertPlain("fetch()");
      await write(
        page,
        rightAnswer.replace("seen.add(message)", "close()"),
      );
      await button(page, "Check").click();
      await assertPlain("close()");
    });

    await t.step("a wrong answer shows its cause and its line", async () => {
      await write(page, wrongAnswer);
      await button(page, "Check").click();
      await result.getByText(`line ${SENDING_LINE}`).waitFor();
      assert.match(
        await page.locator(".cm-line.marked").innerText(),
        /node\.rpc/,
      );
      assert.equal(await link(page, /^Next/).count(), 0);
    });

    await t.step(
      "the report in a new tab belongs to the exercises",
      async () => {
        const [report] = await Promise.all([
          page.waitForEvent("popup"),
          link(page, "Details (new tab)").click(),
        ]);
        await report.getByText("a run of stage 3c").waitFor();
        assert.equal(
          await link(report, "Exercises").getAttribute("aria-current"),
          "page",
        );
        assert.equal(await button(report, "Back to the program").count(), 0);
        await report.close();
      },
    );

    await t.step("Hint opens a hint and scrolls to it", async () => {
      await button(page, "Hint").click();
      const hint = await page.locator(".stage-hint").boundingBox();
      const footer = await page.locator(".task-footer").boundingBox();
      assert.ok(hint && footer && hint.y + hint.height <= footer.y);
    });

    await t.step("the code and the opened hints survive a reload", async () => {
      await page.reload();
      await seeCode(page, "attempt <= 5");
      assert.equal(await page.locator(".stage-hint").count(), 1);
    });

    await t.step("a right answer passes, and Next keeps the code", async () => {
      await write(page, rightAnswer);
      await page.keyboard.press("ControlOrMeta+Enter");
      await result.getByText("appears in every read").waitFor();
      await result.getByText("fly.io's test: passed.").first().waitFor();
      await page.reload();
      await result.getByRole("heading", { name: "60 of 60 runs passed" })
        .waitFor();
      await button(page, "Check").click();
      await link(page, /^Next/).click();
      await page.locator("[aria-current=step]", { hasText: "3d" }).waitFor();
      await seeCode(page, "attempt <= Infinity");
      assert.deepEqual(
        await page.locator(".stepper .done").allInnerTexts(),
        ["3c"],
      );
    });

    await t.step("the download runs as a process", async () => {
      using project = await downloadProject(button(page, "Download"));
      assert.equal(
        project.read("broadcast.ts").replace(/^#!.*\n/, ""),
        rightAnswer,
      );
      const { code, text } = await shell(
        '"$GLOMERS" test -w broadcast --bin broadcast.ts --node-count 1 --time-limit 1 --converges-within 1',
        project.root,
      );
      assert.equal(code, 0, text);
    });
    assert.deepEqual(problems, []);
  },
  needs("unzip", "slow"),
);

testPage("exercise: work is not lost or revealed by accident", async (t) => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/3a"));
  const { page, problems } = shown;

  await t.step("a syntax error is shown at its line", async () => {
    await write(page, "// my attempt\nconst x = ;\n");
    await button(page, "Check").click();
    const marked = page.locator(".cm-line.marked");
    assert.equal(await marked.innerText(), "const x = ;");
    await editor(page).getByText("Unexpected token").waitFor();
  });

  await t.step("the solution and the lesson need confirmation", async () => {
    await button(page, "Show the reference solution").click();
    assert.equal(await editor(page).count(), 1);
    await button(page, "Show the solution").click();
    await page.getByRole("dialog").getByRole("textbox").waitFor();
    await page.keyboard.press("Escape");
    await button(page, "Lesson").click();
    await button(page, "Open the lesson").click();
    await page.getByRole("article").waitFor();
    await page.goBack();
    await seeCode(page, "my attempt");
  });

  await t.step("an edit in a second window appears in the first", async () => {
    const [other] = await Promise.all([
      page.waitForEvent("popup"),
      page.evaluate("void open(location.href)"),
    ]);
    await write(other, "// from the other window");
    await other.close();
    await seeCode(page, "from the other window");
  });

  await t.step("a reset needs confirmation", async () => {
    await button(page, "Reset").click();
    await button(page, "Cancel").click();
    await seeCode(page, "from the other window");
    await button(page, "Reset").click();
    await button(page, "Reset my code").click();
    await seeCode(page, "export default");
    await seeCode(page, 'from "glomers";');
  });

  await t.step(
    "the Program editor keeps its code across a lesson",
    async () => {
      await link(page, "Program").click();
      await page.getByRole("combobox", { name: "Program" }).waitFor();
      await write(page, "// my program");
      await link(page, "Lessons").click();
      await page.locator(".contents li a").first().click();
      await page.getByRole("article").waitFor();
      await link(page, "Program").click();
      await seeCode(page, "my program");
    },
  );

  await t.step("a phone shows one pane and the Check button", async () => {
    const size = { width: 360, height: 640 };
    await page.setViewportSize(size);
    await page.goto(site.address("#exercise/1").href);
    await button(page, "Code").click();
    assert.ok(await page.getByRole("region", { name: "Task" }).isHidden());
    const box = await button(page, "Check").boundingBox();
    assert.ok(box && box.y + box.height <= size.height);
    assert.equal(await page.evaluate("document.body.scrollWidth"), size.width);
  });

  await t.step("full storage is reported until there is room", async () => {
    await page.evaluate(`{
      let filler = "";
      for (let size = 2 ** 23; size >= 1; size /= 2) {
        try {
          localStorage.setItem("filler", filler + "x".repeat(size));
          filler += "x".repeat(size);
        } catch {
          // Try a smaller size.
        }
      }
    }`);
    await write(page, "// does not fit");
    await page.getByRole("alert").waitFor();
    await page.evaluate('localStorage.removeItem("filler")');
    await page.keyboard.type(" at first");
    await page.getByRole("alert").waitFor({ state: "detached" });
    await page.reload();
    await button(page, "Code").click();
    await seeCode(page, "does not fit at first");
  });
  assert.deepEqual(problems, []);
}, needs("slow"));
