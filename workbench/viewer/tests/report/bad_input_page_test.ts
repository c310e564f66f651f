/** Tests that damaged, hostile or huge input never produces a blank report. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { echo } from "@glomers/solutions";
import { json, message, type Node, RpcError } from "@glomers/maelstrom";
import { forgetful } from "@glomers/test-support/nodes";
import {
  seeReport,
  show,
  simulateAndStore,
  testPage,
} from "@glomers/test-support/browser";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const HOSTILE = "</script><script>hacked = true</script><img src=x " +
  "onerror='hacked = true'><!--<script>";

const small = "-w broadcast --node-count 3 --time-limit 4";

/** An expression that is true if a script from the run's data was executed. */
const HACKED = "typeof hacked !== 'undefined'";

/** Changes a file's text. */
function edit(path: string, change: (text: string) => string): void {
  Deno.writeTextFileSync(path, change(Deno.readTextFileSync(path)));
}

testPage(
  "bad input: HTML in names, types and bodies is shown as text",
  async () => {
    const hostileMessage = message(HOSTILE, { [HOSTILE]: json });
    using run = await simulateAndStore((node: Node) => {
      node.on(hostileMessage, (): void => {});
      node.serve("echo", {
        echo({ echo }) {
          for (const peer of node.peers) {
            node.send(peer, hostileMessage({ [HOSTILE]: HOSTILE }));
          }
          if (`${echo}`.endsWith("1")) throw new RpcError(1000, HOSTILE);
          return { type: "echo_ok", echo: HOSTILE };
        },
      });
    }, "-w echo --time-limit 4 --node-count 2");
    assert.equal(run.result.valid, false);
    for (const file of ["journal.jsonl", "history.jsonl", "test.json"]) {
      const name = JSON.stringify(HOSTILE).slice(1, -1);
      edit(
        join(run.folder, file),
        (text) => text.replaceAll('"n1"', `"${name}"`),
      );
    }
    edit(
      join(run.folder, "test.json"),
      (text) => text.replace('"echo"', JSON.stringify(`echo${HOSTILE}`)),
    );
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    assert.equal(await seeReport(page, `echo${HOSTILE}`), false);
    await page.getByRole("tab", { name: "Operations" }).click();
    await page.getByText(HOSTILE).first().waitFor();
    assert.equal(await page.evaluate(HACKED), false);
    assert.deepEqual(problems, []);
  },
);

testPage(
  "bad input: a workload named after a property of Object.prototype is rendered",
  async () => {
    using run = await simulateAndStore(
      echo,
      "-w echo --time-limit 2 --node-count 1",
    );
    edit(
      join(run.folder, "test.json"),
      (text) => text.replace('"echo"', '"constructor"'),
    );
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    assert.equal(await seeReport(page, "constructor"), true);
    const [first] = await page.getByRole("tab").allTextContents();
    assert.equal(first, "Latency");
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);

testPage(
  "bad input: a 5 MB body is truncated and its length is shown",
  async () => {
    const long = "x".repeat(5_000_000);
    using run = await simulateAndStore(
      (node) =>
        node.serve("echo", { echo: () => ({ type: "echo_ok", echo: long }) }),
      "-w echo --time-limit 1 --node-count 1 --rate 2",
    );
    const path = await run.report();
    assert.ok(Deno.statSync(path).size < 1_000_000, "the report is too large");
    await using shown = await show(path);
    const { page, problems } = shown;
    assert.equal(await seeReport(page, "echo"), false);
    await page.getByText(/\(\D*5000000\b/).filter({ visible: true }).first()
      .waitFor();
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);

testPage("bad input: a run with 200 nodes is rendered", async () => {
  using run = await simulateAndStore(
    forgetful,
    "-w broadcast --node-count 200 --time-limit 2 --rate 5",
  );
  await using shown = await show(await run.report());
  const { page, problems } = shown;
  await seeReport(page, "broadcast");
  await page.locator(".terms").getByText(/\b200\b/).waitFor();
  for (const key of ["w", "d", "0", "c", "v"]) await page.keyboard.press(key);
  assert.deepEqual(problems, []);
}, needs("slow"));

for (
  const [what, change, hasNote] of [
    [
      "that is truncated",
      (text: string) => text.slice(0, text.length / 2),
      true,
    ],
    [
      "with invalid lines",
      () =>
        'hello\n{"time":1}\n{"time":2,"type":"send",' +
        '"message":{"id":1,"src":"\\q","dest":"n0","body":{}}}\n',
      true,
    ],
    ["that is empty", () => "", false],
  ] as const
) {
  testPage(
    `bad input: the report renders a journal ${what}`,
    async (t) => {
      using run = await simulateAndStore(forgetful, small);
      edit(join(run.folder, "journal.jsonl"), change);
      await using shown = await show(await run.report());
      const { page, problems } = shown;
      assert.equal(await seeReport(page, "broadcast"), true);
      for (const key of ["w", "d", "0", "c", "v"]) {
        await page.keyboard.press(key);
      }
      await page.getByRole("tab", { name: "Settings" }).click();
      if (hasNote) {
        await wording.assert(
          t,
          await page.getByRole("list", { name: "Notes" }).innerText(),
        );
      }
      assert.deepEqual(problems, []);
    },
    needs("slow"),
  );
}

testPage("bad input: a run without operations is rendered", async () => {
  using run = await simulateAndStore(
    echo,
    "-w echo --time-limit 1 --node-count 1",
  );
  for (const name of ["journal.jsonl", "history.jsonl"]) {
    edit(join(run.folder, name), () => "");
  }
  await using shown = await show(await run.report());
  const { page, problems } = shown;
  assert.equal(await seeReport(page, "echo"), true);
  for (const key of ["w", "d", "0", "c", "v"]) await page.keyboard.press(key);
  for (const tab of await page.getByRole("tab").all()) await tab.click();
  assert.deepEqual(problems, []);
}, needs("slow"));

testPage(
  "bad input: a truncated or edited report shows an error",
  async () => {
    using run = await simulateAndStore(forgetful, small);
    const whole = Deno.readTextFileSync(await run.report());
    const path = join(run.folder, "damaged.html");
    const data = whole.indexOf('id="run"');
    const script = whole.indexOf('type="module"');
    const cases: readonly (readonly [html: string, notice: string])[] = [
      [whole.slice(0, data + (whole.length - data) / 2), ".broken"],
      [
        whole.slice(0, data - '<script type="text/plain" '.length),
        ".broken",
      ],
      [whole.slice(0, (script + data) / 2), ".loading .late"],
      [whole.slice(0, script - 3000), ".loading .late"],
      [
        `${whole.slice(0, data + 1000)}AAAA${whole.slice(data + 1004)}`,
        ".broken",
      ],
      [whole.replace(/(?<=id="run">)[^<]*/, "hello"), ".broken"],
      [whole.replace(/(?<=id="run">)[^<]*/, ""), ".broken"],
    ];
    for (const [text, notice] of cases) {
      Deno.writeTextFileSync(path, text);
      await using shown = await show(path);
      await shown.page.locator(notice).waitFor();
    }
  },
  needs("slow"),
);

testPage(
  "bad input: run data in an unknown format shows an error instead of a blank page",
  async () => {
    using run = await simulateAndStore(forgetful, small);
    const whole = Deno.readTextFileSync(await run.report());
    const path = join(run.folder, "other.html");
    const pack = async (run: unknown) =>
      new Uint8Array(
        await new Response(
          new Blob([JSON.stringify(run)]).stream()
            .pipeThrough(new CompressionStream("gzip")),
        ).arrayBuffer(),
      ).toBase64();
    for (
      const odd of [{ format: 2 }, { format: 1 }, null, 3, {
        format: 1,
        findings: 7,
      }]
    ) {
      const data = await pack(odd);
      Deno.writeTextFileSync(
        path,
        whole.replace(/(?<=id="run">)[^<]*/, data),
      );
      await using shown = await show(path);
      await shown.page.getByRole("alert").waitFor();
    }
  },
  needs("slow"),
);

testPage(
  "report: a browser without the newest built-in methods can show the report",
  async () => {
    using run = await simulateAndStore(forgetful, small);
    await using shown = await show(await run.report(), {
      before: `for (const { prototype } of [Map, WeakMap]) {
      delete prototype.getOrInsert;
      delete prototype.getOrInsertComputed;
    }
    delete Uint8Array.fromBase64;`,
    });
    const { page, problems } = shown;
    assert.equal(await seeReport(page, "broadcast"), true);
    assert.deepEqual(problems, []);
  },
);
