/** Browser tests of searching many seeds and shrinking a failure. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import {
  command,
  inWorkers,
  repeat,
  seeLost,
  seeVerdict,
  testRun,
  write,
} from "@glomers/test-support/browser";
import { createHash } from "node:crypto";
import { loadWording, needs } from "@glomers/test-support";
import { STEPS_FILE } from "../../run/plan.ts";

const wording = loadWording(import.meta.url);

/**
 * A run whose program sends each value once, so a lost message loses the value.
 */
const naive = "-w broadcast --program lessons/broadcast/1_tell_all.ts " +
  "--node-count 5 --rate 5 --time-limit 3 --p-loss 0.02 --seed hunt";

const grid = (page: Page) => page.getByRole("grid", { name: "Runs" });
const squareOf = (page: Page) => grid(page).getByRole("button");
const opened = (page: Page) =>
  page.getByRole("region", { name: "Selected run" });

/**
 * Runs a search to completion and returns the numbers of passed and failed runs.
 */
async function simulate(page: Page, count: number): Promise<[number, number]> {
  await page.getByRole("link", { name: "Simulate" }).click();
  await page.getByRole("spinbutton", { name: "Runs" }).fill(`${count}`);
  // The page renders at a limited rate, so the previous result may linger.
  const previous = await page.evaluate(
    "document.querySelector('.tally')?.dataset.search",
  );
  await page.getByRole("button", { name: /^(Simulate|Fuzz)/ }).click();
  const tally = page.locator(
    `.tally[data-over=true]:not([data-search="${previous}"])`,
  );
  await tally.waitFor({ timeout: 120_000 });
  return [
    Number(await tally.getAttribute("data-valid")),
    Number(await tally.getAttribute("data-invalid")),
  ];
}

testRun(
  "simulate: runs can be searched, inspected and shrunk",
  naive,
  async (page, t) => {
    await t.step(
      "an invalid number of runs is rejected before the search starts",
      async () => {
        await page.getByRole("link", { name: "Simulate" }).click();
        const field = page.getByRole("spinbutton", { name: "Runs" });
        for (const count of ["10001", "0", "1.5", ""]) {
          await field.fill(count);
          await page.getByRole("button", { name: /^Simulate/ }).click();
          assert.equal(await page.locator("input:invalid").count(), 1, count);
          assert.equal(await page.locator(".tally").count(), 0, count);
        }
      },
    );

    await t.step("every run either passes or fails", async () => {
      const [passed, failed] = await simulate(page, 60);
      assert.equal(passed + failed, 60);
      assert.ok(passed > 0 && failed > 0, `${passed} ${failed}`);
    });

    await t.step(
      "the keyboard moves between squares and jumps to the next failure",
      async () => {
        const square = squareOf(page);
        const columns = Number(await grid(page).getAttribute("aria-colcount"));
        await square.focus();
        await page.keyboard.press("Home");
        for (
          const [key, run] of [
            ["ArrowRight", 2],
            ["ArrowDown", columns + 2],
            ["ArrowLeft", columns + 1],
            ["ArrowUp", 1],
            ["ArrowLeft", 1],
            ["End", 60],
            ["Home", 1],
          ] as const
        ) {
          await page.keyboard.press(key);
          await grid(page).getByRole("button", { name: `Run ${run}:` })
            .waitFor();
        }
        await page.keyboard.press("n");
        // The first run has failed too, and stays on the page for a moment.
        await opened(page).getByRole("heading", { name: /^Run (?!1 )/ })
          .waitFor();
        await opened(page).locator(".headline").waitFor();
        await opened(page).locator("[data-lesson] a")
          .waitFor();
        assert.match(
          await square.getAttribute("aria-label") ?? "",
          /lost|missing/,
        );
      },
    );

    await t.step(
      "a failure can be shrunk, and the displayed command reproduces the result",
      async () => {
        await opened(page).getByRole("button", { name: "Shrink this run" })
          .click();
        const smaller = page.getByRole("region", {
          name: "Shrinking",
        });
        await smaller.and(page.locator("[data-over=true]"))
          .waitFor({ timeout: 120_000 });
        const sizes = await smaller.getByRole("status").first().innerText();
        await wording.assert(t, sizes, [/\d+ (node|request)s?/g]);
        const [nodes, requests, nodesLeft, requestsLeft] =
          sizes.match(/\d+/g)?.map(Number) ?? [];
        assert.deepEqual([nodes, requests], [5, 24]);
        assert.ok(nodesLeft < nodes && requestsLeft < requests, sizes);
        const path = page.getByRole("list", { name: "Path" });
        const steps = await path.textContent();
        const commandLine = await command(page).locator("code", {
          hasText: "--journal-hash",
        }).innerText();
        const folder = Deno.makeTempDirSync();
        try {
          const [script] = await Promise.all([
            page.waitForEvent("download"),
            command(page).getByRole("button", { name: STEPS_FILE }).click(),
          ]);
          Deno.copyFileSync(await script.path(), `${folder}/${STEPS_FILE}`);
          const { code, out } = await repeat(commandLine, folder);
          assert.equal(code, 1, out);
          const stored = `${folder}/store/latest`;
          const { findings } = JSON.parse(
            Deno.readTextFileSync(`${stored}/results.json`),
          );
          assert.partialDeepStrictEqual(findings, [{ type: "missing" }]);
          const journal = Deno.readFileSync(`${stored}/journal.jsonl`);
          const hash = createHash("sha256").update(journal).digest("hex");
          assert.ok(
            commandLine.includes(`--journal-hash ${hash.slice(0, 16)}`),
            commandLine,
          );
        } finally {
          Deno.removeSync(folder, { recursive: true });
        }
        await smaller.getByRole("button", { name: "Open the smallest run" })
          .click();
        await seeLost(page, 1);
        assert.equal(await path.textContent(), steps);
      },
    );

    await t.step(
      "outdated results are flagged, and a search can stop at the first failure",
      async () => {
        await page.getByRole("link", { name: "Simulate" }).click();
        await page.locator(".tally").waitFor();
        assert.equal(await page.locator("[data-outdated]").count(), 0);
        await page.getByRole("checkbox", { name: "Stop at the first" }).check();
        await page.locator("[data-outdated]").waitFor();
        const [passed, failed] = await simulate(page, 10_000);
        assert.ok(failed > 0 && passed + failed < 500, `${passed} ${failed}`);
        await page.getByRole("checkbox", { name: "Fuzz" }).check();
        assert.equal((await simulate(page, 10_000))[1], 1);
        await page.getByRole("button", { name: "See how it happened" }).click();
        await seeVerdict(page, "invalid");
      },
    );
  },
  needs("slow"),
);

testRun(
  "lab: a link still works if it is clicked while the URL is being updated",
  naive,
  async (page) => {
    await seeVerdict(page, "invalid");
    await page.waitForFunction("location.hash.includes('--seed+hunt')");
    await page.evaluate(`{
      const { hash } = location;
      location.hash = "#simulate";
      history.replaceState(null, "", hash);
    }`);
    await page.getByRole("spinbutton", { name: "Runs" }).waitFor();
  },
  needs("slow"),
);

testRun(
  "lab: a seed that hangs is reported as an error, and the other seeds still run",
  "-w echo --program echo.ts --node-count 1 --rate 5 --time-limit 1 --seed loop",
  async (page) => {
    await write(
      page,
      'import { type Node } from "./lib/maelstrom.ts";\n' +
        "export default function (node: Node): void {\n" +
        '  node.serve("echo", { echo({ echo }) {\n' +
        "    while (LOOPS) rest(100);\n" +
        '    return { type: "echo_ok", echo };\n' +
        "  } });\n" +
        "  const LOOPS = node.random() < 0.4;\n" +
        "}\n",
    );
    await page.getByRole("button", { name: "Undo my changes" }).waitFor();
    const [passed, failed] = await simulate(page, 6);
    assert.ok(passed > 0 && failed > 0, `${passed} ${failed}`);
    await squareOf(page).focus();
    await page.keyboard.press("Home");
    for (let at = 0; at < 6; at++) {
      const label = await squareOf(page).getAttribute("aria-label") ?? "";
      if (label.endsWith("error")) break;
      await page.keyboard.press("ArrowRight");
    }
    await opened(page)
      .locator("[data-findings~=error]").getByText(/\bn0\b/)
      .waitFor();
  },
  {
    ...needs("slow"),
    // Shorten the inactivity timeout from 10 s to 2 s.
    before: inWorkers("") +
      "const wait = setTimeout; globalThis.setTimeout = (f, ms, ...more) => " +
      "wait(f, ms === 10_000 ? 2000 : ms, ...more);",
  },
);
