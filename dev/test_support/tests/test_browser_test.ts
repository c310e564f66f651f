import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isAlive, lineIn, read, until } from "../system/processes.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { show, testPage } from "../browser/pages.ts";
import { folderWith } from "../system/files.ts";
import { needs } from "../system/requirements.ts";

const module = new URL("../browser/test_browser.ts", import.meta.url).href;
const config = fileURLToPath(new URL("../../../deno.json", import.meta.url));

/**
 * Returns a program that starts a browser and reports its processes and folder.
 * It stops the browser when its input ends, and keeps running.
 */
const program = (reportPath: string) => `
  import { startBrowser } from ${JSON.stringify(module)};
  const { browser, folder, stop } = await startBrowser();
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const ids = processInfo.map(({ id }) => id);
  Deno.writeTextFileSync(${JSON.stringify(reportPath)},
    JSON.stringify([ids, folder]) + "\\n");
  setInterval(() => {}, 1000);
  await new Response(Deno.stdin.readable).text();
  await stop();`;

/** Saves a program in a folder and starts it. */
function spawn(folder: string, source: string): Deno.ChildProcess {
  Deno.writeTextFileSync(`${folder}/main.ts`, source);
  return new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      "--no-check",
      "--config",
      config,
      pathToFileURL(`${folder}/main.ts`).href,
    ],
    stdin: "piped",
  }).spawn();
}

const endings: Record<string, (parent: Deno.ChildProcess) => Promise<void>> = {
  "it is stopped": (parent) => parent.stdin.close(),
  async "its parent is killed"(parent) {
    parent.kill("SIGKILL");
    await parent.status;
    await parent.stdin.close();
  },
};

for (const [ending, end] of Object.entries(endings)) {
  Deno.test({
    name: `test browser: the browser exits when ${ending}`,
    ...needs("chromium", "linux", "slow"),
    async fn() {
      using folder = folderWith({});
      await using child = spawn(folder.path, program(`${folder.path}/output`));
      const [ids, profile] = JSON.parse(await lineIn(`${folder.path}/output`));
      assert.ok(ids.length > 0 && ids.every(isAlive));
      assert.notEqual(read(`${profile}/DevToolsActivePort`), "");
      await end(child);
      await until(
        "no process of the browser is left",
        () => !ids.some(isAlive),
      );
      await until("its folder is gone", () => !existsSync(profile));
    },
  });
}

testPage(
  "test browser: a busy thread does not stall another's page",
  async () => {
    using folder = folderWith({ "page.html": "<title>Open</title>" });
    const path = `${folder.path}/page.html`;
    const pages = new URL("../browser/pages.ts", import.meta.url).href;
    await using shown = await show(path);
    await using _busy = spawn(
      folder.path,
      `
      import { show } from ${JSON.stringify(pages)};
      await show(${JSON.stringify(path)});
      Deno.writeTextFileSync(${JSON.stringify(`${folder.path}/ready`)}, "\\n");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`,
    );
    await lineIn(`${folder.path}/ready`);
    const [popup] = await Promise.all([
      shown.page.waitForEvent("popup"),
      shown.page.evaluate("void open(location.href, '', 'noopener')"),
    ]);
    await popup.waitForLoadState();
    assert.equal(await popup.title(), "Open");
    await popup.close();
  },
  needs("slow"),
);
