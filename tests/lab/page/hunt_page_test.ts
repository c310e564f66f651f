/** The hunt, as a person sees it: many seeds, a red one, and a smaller one. */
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
} from "../../support/browser/lab.ts";
import { createHash } from "node:crypto";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

/** Whoever is told of a value is told once: what is lost on its way is lost. */
const naive = "-w broadcast --program lessons/broadcast/1_tell_all.ts " +
  "--node-count 5 --rate 5 --time-limit 3 --p-loss 0.02 --seed hunt";

const grid = (page: Page) => page.getByRole("grid", { name: "Runs" });
const squareOf = (page: Page) => grid(page).getByRole("button");
const opened = (page: Page) =>
  page.getByRole("region", { name: "Selected run" });

/** Hunts, and waits for the end. @returns how many runs hold, and fail */
async function hunt(page: Page, count: number): Promise<[number, number]> {
  await page.getByRole("link", { name: "Hunt" }).click();
  await page.getByRole("spinbutton", { name: "Runs" }).fill(`${count}`);
  await page.getByRole("button", { name: /^Hunt/ }).click();
  const tally = page.locator(".tally[data-over=true]");
  await tally.waitFor({ timeout: 120_000 });
  return [
    Number(await tally.getAttribute("data-valid")),
    Number(await tally.getAttribute("data-invalid")),
  ];
}

testRun(
  "hunt: runs are hunted, looked at and made smaller",
  naive,
  async (page, t) => {
    await t.step(
      "more squares than there may be are refused, before anything runs",
      async () => {
        await page.getByRole("link", { name: "Hunt" }).click();
        const field = page.getByRole("spinbutton", { name: "Runs" });
        for (const count of ["10001", "0", "1.5", ""]) {
          await field.fill(count);
          await page.getByRole("button", { name: /^Hunt/ }).click();
          assert.equal(await page.locator("input:invalid").count(), 1, count);
          assert.equal(await page.locator(".tally").count(), 0, count);
        }
      },
    );

    await t.step("each run holds or fails", async () => {
      const [holds, fails] = await hunt(page, 60);
      assert.equal(holds + fails, 60);
      assert.ok(holds > 0 && fails > 0, `${holds} ${fails}`);
    });

    await t.step(
      "a keyboard goes over the squares, from failure to failure",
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
      "a failure is made smaller, in words, and its command fails in the same way",
      async () => {
        await opened(page).getByRole("button", { name: "Shrink this run" })
          .click();
        const smaller = page.getByRole("region", {
          name: "Shrinking",
        });
        await smaller.and(page.locator("[data-over=true]"))
          .waitFor({ timeout: 120_000 });
        wording.assert(
          t,
          await smaller.getByRole("status").first().innerText(),
        );
        const words = await command(page).locator("code", {
          hasText: "--journal-hash",
        }).innerText();
        const folder = Deno.makeTempDirSync();
        try {
          const { code, out } = await repeat(words, folder);
          assert.equal(code, 1, out);
          const stored = `${folder}/store/latest`;
          const { findings } = JSON.parse(
            Deno.readTextFileSync(`${stored}/results.json`),
          );
          assert.partialDeepStrictEqual(findings, [{ type: "missing" }]);
          const journal = Deno.readFileSync(`${stored}/journal.jsonl`);
          const hash = createHash("sha256").update(journal).digest("hex");
          assert.ok(
            words.includes(`--journal-hash ${hash.slice(0, 16)}`),
            words,
          );
        } finally {
          Deno.removeSync(folder, { recursive: true });
        }
        await smaller.getByRole("button", { name: "Open the smallest run" })
          .click();
        await seeLost(page, 1);
      },
    );

    await t.step(
      "a hunt can stop at the first failure; what has changed since is told",
      async () => {
        await page.getByRole("link", { name: "Hunt" }).click();
        await page.locator("[data-outdated]").waitFor();
        await page.getByRole("checkbox", { name: "Stop at the first" }).check();
        const [holds, fails] = await hunt(page, 10_000);
        assert.ok(fails > 0 && holds + fails < 500, `${holds} ${fails}`);
      },
    );
  },
  { isForCi: true },
);

testRun(
  "lab: whoever clicks a link while the address is written comes to where it leads",
  naive,
  async (page) => {
    await seeVerdict(page, "invalid");
    await page.waitForFunction("location.hash.includes('--seed+hunt')");
    await page.evaluate(`{
      const { hash } = location;
      location.hash = "#hunt";
      history.replaceState(null, "", hash);
    }`);
    await page.getByRole("spinbutton", { name: "Runs" }).waitFor();
  },
  { isForCi: true },
);

testRun(
  "lab: a seed that never ends counts as an error, in words, and the others are run",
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
    const [holds, fails] = await hunt(page, 6);
    assert.ok(holds > 0 && fails > 0, `${holds} ${fails}`);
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
    isForCi: true,
    // A test has less patience.
    before: inWorkers("") +
      "const wait = setTimeout; globalThis.setTimeout = (f, ms, ...more) => " +
      "wait(f, ms === 10_000 ? 2000 : ms, ...more);",
  },
);
