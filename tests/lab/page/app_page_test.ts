/** The lab, as a person runs and breaks things in it. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Page } from "playwright-core";
import { show } from "../../support/browser/pages.ts";
import {
  command,
  injected,
  inWorkers,
  nextAlert,
  openSettings,
  repeat,
  seek,
  seeVerdict,
  testRun,
  write,
} from "../../support/browser/lab.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const root = fileURLToPath(new URL("../../../", import.meta.url));
const broadcast =
  "-w broadcast --program broadcast.ts --node-count 3 --rate 10 " +
  "--time-limit 3 --latency 50 --seed lab";
const echo = "-w echo --program echo.ts --node-count 1 --rate 10 " +
  "--time-limit 1 --seed lab";

/** The command that repeats what is shown, once it names the journal's hash. */
async function toldBy(page: Page) {
  const words = command(page).locator("code", { hasText: "--journal-hash" });
  const text = await words.innerText();
  const [, hash] = /--journal-hash (\w+)/.exec(text) ?? [];
  assert.ok(hash, text);
  return { text, hash };
}

testRun(
  "lab: a changed program, and what a hand did to it, are the same for others",
  broadcast,
  async (page, t) => {
    const text = readFileSync(`${root}broadcast.ts`, "utf8");
    await write(page, `${text}\n// Changed.\n`);
    await page.getByRole("button", { name: "Undo my changes" }).waitFor();
    const reach = (says: string) =>
      page.getByRole("button", { name: says, exact: true }).press("Enter");

    await seek(page, 0.3);
    await reach("kill n1");
    await injected(page, "kill").waitFor();
    await seek(page, 0.6);
    await reach("restart n1");
    await injected(page, "start").waitFor();
    await openSettings(page);
    await command(page).getByText("--program mine/broadcast.ts").waitFor();
    const told = await toldBy(page);
    assert.match(told.text, /--fault-script/);

    await t.step(
      "saved where the page says, it is the same journal on the command line, byte by byte",
      async () => {
        // By another name: there may be a broadcast.ts of somebody's own.
        const own = `mine/moved_${Deno.pid}.ts`;
        const folder = Deno.makeTempDirSync();
        const save = async (button: RegExp | string, path: string) => {
          const download = page.waitForEvent("download");
          await page.getByRole("button", { name: button }).click();
          await (await download).saveAs(path);
        };
        try {
          await save("faults.jsonl", join(folder, "faults.jsonl"));
          await save("mine/broadcast.ts", `${root}${own}`);
          const { code, out } = await repeat(
            told.text.replace("mine/broadcast.ts", own),
            folder,
          );
          // With another journal it is 1.
          assert.equal(code, 0, out);
          const journal = readFileSync(
            join(folder, "store/latest/journal.jsonl"),
          );
          const sha = createHash("sha256").update(journal).digest("hex");
          assert.equal(sha.slice(0, 16), told.hash);
          const lives = `${journal}`.match(
            /"dest":"n1","body":\{"type":"init"/g,
          );
          assert.equal(lives?.length, 4, "it was sent and received twice");
        } finally {
          Deno.removeSync(folder, { recursive: true });
          Deno.removeSync(`${root}${own}`);
        }
      },
    );

    await t.step(
      "its address shows the same to somebody else, with what was changed and done",
      async () => {
        const address = page.url();
        assert.match(address, /&steps=/);
        assert.match(address, /&code=/);
        await using other = await show(new URL(address));
        await injected(other.page, "kill").waitFor();
        await openSettings(other.page);
        assert.deepEqual(await toldBy(other.page), told);
      },
    );

    await t.step("what is being typed outlasts the end of a run", async () => {
      await page.getByRole("spinbutton", { name: "Message loss (%)" })
        .selectText();
      await page.keyboard.type("2");
      // The focus stays in the field.
      await page.getByLabel("Network partitions").dispatchEvent("click");
      await page.getByRole("button", { name: "network partitions" }).waitFor();
      await page.getByRole("button", { name: "Done" }).click();
      await page.getByRole("button", { name: "2%" }).waitFor();
    });

    await t.step("a hunt shows both, and takes them back", async () => {
      await page.getByRole("link", { name: "Hunt" }).click();
      const hunt = page.locator(".hunt");
      for (const name of ["Undo these faults", "Undo my changes"]) {
        const button = hunt.getByRole("button", { name });
        await button.click();
        await button.waitFor({ state: "detached" });
      }
      assert.equal(await injected(page, "kill").count(), 0);
    });
  },
);

/** A loop that never ends, but leaves the processor to others. */
const LOOP = "for (;;) rest(100);";

testRun(
  "lab: whatever is wrong with a program is told, and the page goes on",
  echo,
  async (page, t) => {
    const alert = page.getByRole("alert");
    const text = readFileSync(`${root}echo.ts`, "utf8");
    const step = (name: string, look: () => Promise<void>) =>
      t.step(name, async () => {
        await look();
        await page.getByRole("button", { name: "Undo my changes" }).click();
        await alert.waitFor({ state: "detached" });
        await seeVerdict(page, "valid");
      });

    await step("an error at its line", async () => {
      await write(page, `${text}\nconst = 3;\n`);
      const line = text.split("\n").length + 1;
      assert.match(await nextAlert(page), new RegExp(`\\b${line}\\b`));
      await page.locator(".cm-lint-marker-error").waitFor();
      await page.locator(".cluster:not(.good, .old) .failure").waitFor();
    });
    await step("an error that a handler throws, at its line", async () => {
      await write(
        page,
        'import { type Node } from "./lib/maelstrom.ts";\n' +
          "export default function (node: Node): void {\n" +
          '  node.serve("echo", {\n' +
          "    echo() {\n" +
          '      throw new Error("my own mistake");\n' +
          "    },\n  });\n}\n",
      );
      await page.locator(".say [data-verdict]:not([data-verdict=valid])")
        .waitFor();
      await page.locator(".cm-lint-marker-error").first().waitFor();
      const marked = page.locator(".cm-lintRange-error").first();
      assert.match(await marked.innerText(), /Error\("my own mistake"\)/);
    });
    for (
      const [name, program] of [
        [
          "a handler that loops for ever, which is stopped",
          `export default (node) => node.serve("echo", { echo() { ${LOOP} } });`,
        ],
        [
          "a top level that loops for ever, which is stopped",
          `${LOOP}\nexport default () => {};`,
        ],
        // Nothing is there to be reached, if it gets through.
        [
          "that it can't reach other hosts",
          "fetch('x');\nexport default () => {};",
        ],
        [
          "that it can't reach the machine's clock",
          "Date.now();\nexport default () => {};",
        ],
        [
          "that it can't reach the page",
          "postMessage({});\nexport default () => {};",
        ],
      ] as const
    ) {
      await step(name, async () => {
        await write(page, program);
        wording.assert(t, await nextAlert(page));
      });
    }
  },
  { before: inWorkers("") },
);

testRun(
  "lab: an address that can't be read is told in words, and the page goes on, without a network too",
  broadcast,
  async (page, t) => {
    await page.context().setOffline(true);
    for (
      const address of [
        "#play/-w+nonsense",
        "#play/%",
        "#lesson/none/x",
        "#play/-w+echo+--program+echo.ts&steps=AAAA",
        "#play/-w+echo+--program+echo.ts&code=AA%",
        "#play/-w+echo+--program+nothing.ts",
        "#play/-w+echo+--program+echo.ts+--script-of-faults+x.jsonl",
        "#play/-w+mine%2Fw.ts+--program+echo.ts",
        "#play/-w+echo+--program+echo.ts+--+--nope",
      ] as const
    ) {
      await page.evaluate((it) => location.hash = it, address);
      wording.assert(t, await nextAlert(page));
      await page.evaluate(
        (it) => location.hash = it,
        "#play/-w+echo+--program+echo.ts+--node-count+1+--time-limit+1+--seed+x",
      );
      await seeVerdict(page, "valid");
      await page.getByRole("alert").waitFor({ state: "detached" });
    }
  },
  { isForCi: true },
);

testRun(
  "lab: of two addresses that follow each other at once, the second counts",
  broadcast,
  async (page) => {
    await seeVerdict(page, "valid");
    const afterHunt = (hash: string) =>
      page.evaluate(`(async () => {
        const pause = (ms) => new Promise((it) => setTimeout(it, ms));
        await pause(400); // until the page has written its address
        const wanted = ${hash};
        location.hash = "#hunt";
        await pause(50);
        location.hash = wanted;
        await pause(400);
        return location.hash === wanted;
      })()`);
    assert.ok(await afterHunt("location.hash"), "going back was ignored");
    assert.ok(await afterHunt("'#play/%'"), "a typing error was overwritten");
  },
  { isForCi: true },
);

testRun(
  "lab: a worker that takes long to start is no fault of the program's",
  broadcast,
  async (page) => {
    await seeVerdict(page, "valid");
    assert.equal(await page.getByRole("alert").count(), 0);
    // Longer than a program may be silent.
  },
  { before: inWorkers("rest(6000);"), isForCi: true },
);
