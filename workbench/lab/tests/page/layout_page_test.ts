/** Checks that no control or label overlaps another or is clipped. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import {
  findLayoutProblems,
  RECORD_CANVAS_TEXT,
  show,
  Site,
  testPage,
  write,
} from "@glomers/test-support/browser";
import { withPortableImports } from "../../run/portable_imports.ts";
import { findStep } from "../../run/routes.ts";
import { needs } from "@glomers/test-support";

const SIZES = [{ width: 1280, height: 720 }, { width: 1440, height: 900 }];

/** A failing lesson program for each kind of picture, and a stage it fails. */
const PICTURES = [
  { kind: "badges", step: "unique_ids/1_count", stage: "2" },
  { kind: "ring", step: "broadcast/1_tell_all", stage: "3c" },
  { kind: "counter", step: "counter/1_read_then_write", stage: "4" },
  { kind: "log", step: "kafka/1_each_its_own", stage: "5b" },
  { kind: "txn", step: "txn/2_each_write_at_once", stage: "6c" },
  { kind: "replicated log", step: "raft/3_majority_commit" },
];

const CONTROLS = [".clock .play", ".clock [role=slider]", ".terms"];
const CURRENT_STEP = ".story [aria-current] .when";

const programOf = (step: string): string =>
  Deno.readTextFileSync(
    new URL(`../../../../lessons/${step}.ts`, import.meta.url),
  );

function failingRunOf(step: string): string {
  const claims = findStep(step)?.step.claims ?? [];
  const index = claims.findIndex((claim) => "fails" in claim);
  assert.ok(index >= 0, `${step} has no failing run`);
  return `#lesson/${step}&claim=${index + 1}`;
}

async function assertLayout(
  page: Page,
  required: readonly string[],
): Promise<void> {
  const problems: string[] = [];
  for (const size of SIZES) {
    await page.setViewportSize(size);
    for (const problem of await findLayoutProblems(page, required)) {
      problems.push(`${size.width}×${size.height}: ${problem}`);
    }
  }
  assert.deepEqual(problems, []);
}

async function check(page: Page, code: string, status: string): Promise<void> {
  await write(page, withPortableImports(code));
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await page.locator(`.check-result[data-status=${status}]`).waitFor();
}

/** Keeps runs from playing, so that a lesson always shows the same moment. */
const REDUCE_MOTION = `{
  const { matchMedia: match } = globalThis;
  globalThis.matchMedia = (query) =>
    match(query.includes("prefers-reduced-motion") ? "all" : query);
}`;

testPage("controls and labels neither overlap nor are clipped", async (t) => {
  await using site = new Site();
  const open = (hash: string) =>
    show(site.address(hash), {
      viewport: SIZES[0],
      before: RECORD_CANVAS_TEXT + REDUCE_MOTION,
    });

  await t.step("a long word in a title stays whole", async () => {
    await using shown = await open("#lesson/broadcast/2_until_heard");
    const { page } = shown;
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole("heading", { name: /^Acknowledgments/ }).waitFor();
    const lines = await page.evaluate(`{
      const word = new Range();
      const text = document.querySelector("h1").firstChild;
      word.setStart(text, 0);
      word.setEnd(text, text.data.indexOf(" "));
      word.getClientRects().length;
    }`);
    assert.equal(lines, 1);
  });

  for (const { kind, step, stage } of PICTURES) {
    await t.step(`the ${kind} picture in a lesson and its report`, async () => {
      await using shown = await open(failingRunOf(step));
      const { page } = shown;
      await page.locator(".run-summary:not([aria-busy=true]) [data-findings]")
        .waitFor();
      await assertLayout(page, [...CONTROLS, ".steps", ".trials ul", ".on"]);
      await page.getByRole("button", { name: "What happened" }).click();
      await page.locator(CURRENT_STEP).waitFor({ state: "attached" });
      await assertLayout(page, [...CONTROLS, ".story .when"]);
    });
    if (stage === undefined) continue;

    await t.step(`the ${kind} picture in a failed stage`, async () => {
      await using shown = await open(`#exercise/${stage}`);
      const { page } = shown;
      await check(page, programOf(step), "failed");
      await page.locator(".path-steps").waitFor();
      await assertLayout(page, [".explanation", ".terms", ".stepper"]);
      await page.getByRole("button", { name: "Playback" }).click();
      await page.locator(CURRENT_STEP).waitFor({ state: "attached" });
      await assertLayout(page, [...CONTROLS, CURRENT_STEP, ".stepper"]);
    });
  }

  await t.step("the figures of a passed stage", async () => {
    await using shown = await open("#exercise/3b");
    const { page } = shown;
    const sendsTwice = programOf("broadcast/1_tell_all")
      .replace("of node.peers", "of [...node.peers, ...node.peers]");
    await check(page, sendsTwice, "passed");
    await assertLayout(page, [".performance", ".exercise-next .do"]);
    // This program sends more messages than ours, but its values arrive sooner.
    const colorOf = (figure: string) =>
      page.locator(`[data-figure=${figure}] .yours i`)
        .evaluate((bar) => getComputedStyle(bar).backgroundColor);
    assert.notEqual(await colorOf("msgsPerOp"), await colorOf("max"));
  });
}, needs("slow"));

testPage("an exercise has room to write on a small screen", async (t) => {
  await using site = new Site();
  await using shown = await show(site.address("#exercise/1"), {
    viewport: SIZES[0],
  });
  const { page } = shown;
  const click = (name: string) =>
    page.getByRole("button", { name, exact: true }).click();
  const widths = () =>
    page.locator(".cm-scroller").evaluate(({ clientWidth, scrollWidth }) => ({
      clientWidth,
      scrollWidth,
    }));

  await t.step("brackets close as they are typed", async () => {
    await write(page, "call");
    await page.keyboard.type("([1], {[");
    await page.keyboard.press("Backspace");
    assert.equal(await page.locator(".cm-line").innerText(), "call([1], {})");
  });

  await t.step("long lines and inline errors wrap", async () => {
    const type = "`a`" + "x".repeat(200);
    await write(page, `export default (node) => node.on("${type}", () => {});`);
    await click("Check");
    await page.locator(".cm-content .sentence code").waitFor();
    const { clientWidth, scrollWidth } = await widths();
    assert.equal(scrollWidth, clientWidth);
  });

  await t.step("hiding the task widens the editor", async () => {
    const before = await widths();
    await click("Hide task");
    await page.locator(".exercise-task").waitFor({ state: "hidden" });
    assert.ok((await widths()).clientWidth > before.clientWidth + 250);
    await click("Show task");
    await page.locator(".exercise-task").waitFor();
  });

  // The bars appear too briefly to measure, so the test inserts them.
  await t.step("progress bars take no room from the text", async () => {
    const insert = (selector: string, html: string) =>
      page.locator(selector).evaluate((element, html) => {
        element.innerHTML = html;
        const { scrollHeight: height, scrollWidth } = element;
        return {
          height,
          right: element.getBoundingClientRect().x + scrollWidth,
        };
      }, html);
    const heightWith = async (bar: string) => {
      const label =
        `<label class="small activity">fly.io's test: 0 of 3 runs passed (10%)`;
      return (await insert(".check-result header", label + bar)).height;
    };
    assert.equal(await heightWith("<progress>"), await heightWith(""));
    await page.setViewportSize({ width: 390, height: 700 });
    const { right } = await insert(".frame .progress", "Running … <progress>");
    assert.ok(right <= 390, `${right}`);
  });
}, needs("slow"));
