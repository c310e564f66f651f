/** Browser tests of WebAssembly node programs in the lab. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { type Page } from "playwright-core";
import { type WorkerJob, type WorkerReply } from "../../run/protocol.ts";
import { journalLine } from "@glomers/cluster";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { wasmNode } from "@glomers/test-support/nodes";
import {
  injected,
  nextAlert,
  performAll,
  seeVerdict,
  testRun,
} from "@glomers/test-support/browser";
import { loadWording, needs, sized } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const NAME = "node.wasm";
const ids = "-w unique-ids --node-count 3 --rate 30 --time-limit 5 " +
  "--nemesis kill,pause,partition --nemesis-interval 1 --clock-skew 50";

const jobOf = (flags: string): WorkerJob => ({
  run: parseRun([...flags.split(" "), "--program", NAME]),
  source: { main: NAME, files: {} },
  want: "hash",
});

const failureOf = (answer: WorkerReply): string =>
  answer.kind === "failed" ? answer.failure.message : JSON.stringify(answer);

/** Runs a job in Deno and returns the hash of its journal. */
async function hashInDeno({ run }: WorkerJob, module: WebAssembly.Module) {
  const sha = createHash("sha256");
  const { valid, explanation } = await simulate(run, module, {
    onMessage: (event) => sha.update(journalLine(event)),
  });
  assert.equal(valid, true, explanation.join("\n"));
  return sha.digest("hex");
}

async function seeSameJournals(page: Page): Promise<void> {
  const bytes = wasmNode("id");
  const module = await WebAssembly.compile(bytes);
  const jobs = Array.from(
    { length: sized({ quick: 4, full: 100 }) },
    (_, i) => jobOf(`${ids} --seed module/${i}`),
  );
  const answers = await performAll(page, jobs, { modules: { [NAME]: bytes } });
  const hashes = answers.map((answer) =>
    answer.kind === "done" ? answer.outcome.verdict.hash : failureOf(answer)
  );
  assert.equal(new Set(hashes).size, jobs.length);
  for (const [i, job] of jobs.entries()) {
    assert.equal(hashes[i], await hashInDeno(job, module), job.run.seed);
  }
}

const file = (name: string, bytes: Uint8Array) => ({
  name,
  mimeType: "application/wasm",
  buffer: Buffer.from(bytes),
});

/** Drops a file onto the page. */
const drop = (page: Page, name: string, bytes: Uint8Array) =>
  page.evaluate(`{
    const dataTransfer = new DataTransfer();
    const bytes = new Uint8Array(${JSON.stringify([...bytes])});
    dataTransfer.items.add(new File([bytes], ${JSON.stringify(name)}));
    document.querySelector("main").dispatchEvent(new DragEvent(
      "drop", { dataTransfer, bubbles: true, cancelable: true }));
  }`);

const program = (page: Page) => page.getByRole("combobox", { name: "Program" });

testRun(
  "module: the lab runs a .wasm file as a node program",
  "-w echo --node-count 2 --time-limit 2 --seed module --program echo.ts",
  async (page, t) => {
    await t.step(
      "a selected file passes once its workload is chosen",
      async () => {
        const chooser = page.waitForEvent("filechooser");
        await page.getByRole("button", { name: "Open a .wasm file" }).click();
        await (await chooser).setFiles(file(NAME, wasmNode("id")));
        await page.locator(
          ".run-summary [data-verdict]:not([data-verdict=valid])",
        )
          .waitFor();
        assert.equal(await program(page).inputValue(), NAME);
        await page.getByLabel("Workload").selectOption("unique-ids");
        await seeVerdict(page, "valid");
      },
    );

    await t.step("a module supports manual kills and searches", async () => {
      await page.getByRole("button", { name: "kill n1" }).press("Enter");
      await injected(page, "kill").waitFor();
      await page.getByRole("link", { name: "Simulate" }).click();
      await page.getByRole("spinbutton", { name: "Runs" }).fill("10");
      await page.getByRole("button", { name: /^Simulate/ }).click();
      await page.locator('.tally[data-over=true][data-valid="10"]').waitFor();
    });

    await t.step(
      "dropping a new version of the file reruns the cluster",
      async () => {
        await page.getByRole("link", { name: "Program" }).click();
        await drop(page, NAME, wasmNode("crash"));
        await seeVerdict(page, "invalid");
      },
    );

    await t.step("a file that is not a node program is rejected", async () => {
      let alert: string | undefined;
      const empty = new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]);
      for (
        const [name, bytes] of [
          ["node.go", empty],
          ["text.wasm", new Uint8Array(9)],
          ["empty.wasm", empty],
        ] as const
      ) {
        await drop(page, name, bytes);
        alert = await nextAlert(page, alert);
        await wording.assert(t, alert);
      }
    });

    await t.step(
      "opening the URL without the file asks for the file",
      async () => {
        // The lab updates its URL shortly after a change.
        await page.waitForURL(({ hash }) => hash.includes("empty.wasm"));
        await page.reload();
        await wording.assert(t, await nextAlert(page));
      },
    );

    await t.step(
      "a seed gives the same journal as on the command line",
      () => seeSameJournals(page),
    );

    await t.step(
      "an unsupported browser gets a list of supported browsers",
      async () => {
        const [answer] = await performAll(page, [jobOf(ids)], {
          modules: { [NAME]: wasmNode("id") },
          before: "delete WebAssembly.promising;",
        });
        assert.equal(answer.kind, "failed");
        await wording.assert(t, failureOf(answer));
      },
    );
  },
  needs("slow"),
);
