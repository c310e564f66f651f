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
  inWorkers,
  openSettings,
  repeat,
  seek,
  seeSaid,
  testRun,
  write,
} from "../../support/browser/lab.ts";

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
    const done = page.getByRole("list", { name: "What you did" });
    await seek(page, 0.3);
    await reach("kill n1");
    await done.getByText("You killed n1").waitFor();
    await seek(page, 0.6);
    await reach("bring back n1");
    await done.getByText("You brought n1 back").waitFor();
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
        await other.page.getByText("You killed n1").waitFor();
        await openSettings(other.page);
        assert.deepEqual(await toldBy(other.page), told);
      },
    );

    await t.step("what is being typed outlasts the end of a run", async () => {
      await page.getByRole("spinbutton", { name: "Gets lost, %" }).selectText();
      await page.keyboard.type("2");
      // The focus stays in the field.
      await page.getByLabel("Links are cut").dispatchEvent("click");
      await page.getByRole("button", { name: "links are cut" }).waitFor();
      await page.getByRole("button", { name: "Done" }).click();
      await page.getByRole("button", { name: "2 messages in 100" }).waitFor();
    });

    await t.step("a hunt shows both, and takes them back", async () => {
      await page.getByRole("link", { name: "Hunt" }).click();
      for (
        const [said, name] of [
          ["You killed n1", "Take all back"],
          ["changed by you", "Undo my changes"],
        ]
      ) {
        const words = page.locator(".hunt").getByText(said);
        await words.waitFor();
        await page.getByRole("button", { name }).click();
        await words.waitFor({ state: "detached" });
      }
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
        await seeSaid(page, "Passed");
      });

    await step("an error at its line", async () => {
      await write(page, `${text}\nconst = 3;\n`);
      const line = text.split("\n").length + 1;
      await alert.filter({ hasText: `line ${line}` }).waitFor();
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
      await seeSaid(page, /No request succeeded/);
      await page.locator(".cm-lint-marker-error").first().waitFor();
      const marked = page.locator(".cm-lintRange-error").first();
      assert.match(await marked.innerText(), /Error\("my own mistake"\)/);
    });
    for (
      const [name, program, said] of [
        [
          "a handler that loops for ever, which is stopped",
          `export default (node) => node.serve("echo", { echo() { ${LOOP} } });`,
          /n\d+ did not come to the end of something/,
        ],
        [
          "a top level that loops for ever, which is stopped",
          `${LOOP}\nexport default () => {};`,
          /it did nothing else/,
        ],
        // Nothing is there to be reached, if it gets through.
        [
          "that it can't reach other hosts",
          "fetch('x');\nexport default () => {};",
          /fetch\(\) is the machine's/,
        ],
        [
          "that it can't reach the machine's clock",
          "Date.now();\nexport default () => {};",
          /Date\.now\(\) is the machine's.*node\.now\(\)/,
        ],
        [
          "that it can't reach the page",
          "postMessage({});\nexport default () => {};",
          /postMessage\(\) is the machine's/,
        ],
      ] as const
    ) {
      await step(name, async () => {
        await write(page, program);
        await alert.filter({ hasText: said }).waitFor();
      });
    }
  },
  { before: inWorkers("") },
);

testRun(
  "lab: an address that can't be read is told in words, and the page goes on, without a network too",
  broadcast,
  async (page) => {
    await page.context().setOffline(true);
    for (
      const [address, said] of [
        ["#play/-w+nonsense", /--workload wants one of/],
        ["#play/%", /This address can't be read/],
        ["#lesson/none/x", /there is no lesson none\/x/],
        [
          "#play/-w+echo+--program+echo.ts&steps=AAAA",
          /damaged, or was cut off/,
        ],
        ["#play/-w+echo+--program+echo.ts&code=AA%", /damaged, or was cut off/],
        ["#play/-w+echo+--program+nothing.ts", /no program nothing\.ts/],
        [
          "#play/-w+echo+--program+echo.ts+--script-of-faults+x.jsonl",
          /--fault-script: a page has no files/,
        ],
        ["#play/-w+mine%2Fw.ts+--program+echo.ts", /file of one's own/],
        [
          "#play/-w+echo+--program+echo.ts+--+--nope",
          /unknown argument --nope/,
        ],
      ] as const
    ) {
      await page.evaluate((it) => location.hash = it, address);
      await page.getByRole("alert").filter({ hasText: said }).waitFor();
      await page.evaluate(
        (it) => location.hash = it,
        "#play/-w+echo+--program+echo.ts+--node-count+1+--time-limit+1+--seed+x",
      );
      await seeSaid(page, "Passed");
      await page.getByRole("alert").waitFor({ state: "detached" });
    }
  },
  { isForCi: true },
);

testRun(
  "lab: of two addresses that follow each other at once, the second counts",
  broadcast,
  async (page) => {
    await seeSaid(page, "Passed");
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
    await seeSaid(page, "Passed");
    assert.equal(await page.getByRole("alert").count(), 0);
    // Longer than a program may be silent.
  },
  { before: inWorkers("rest(6000);"), isForCi: true },
);
