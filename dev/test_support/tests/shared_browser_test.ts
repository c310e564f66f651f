import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isAlive, lineIn, read, until } from "../system/processes.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "../system/requirements.ts";

const module = new URL("../browser/shared_browser.ts", import.meta.url).href;
const config = fileURLToPath(new URL("../../../deno.json", import.meta.url));

/**
 * Returns a program that connects twice and reports the browser's processes and
 * folder.
 */
const program = (reportPath: string) => `
  import { connect } from ${JSON.stringify(module)};
  const browsers = [await connect(), await connect()];
  const session = await browsers[0].newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const ids = processInfo.map(({ id }) => id);
  Deno.writeTextFileSync(${JSON.stringify(reportPath)},
    JSON.stringify([ids, Deno.env.get("TEST_BROWSER")]) + "\\n");
  setInterval(() => {}, 1000);`;

Deno.test({
  name:
    "shared browser: the browser exits with its parent, even if the parent is killed",
  ...needs("chromium", "linux", "TRIES=all"),
  async fn() {
    const folder = Deno.makeTempDirSync();
    try {
      Deno.writeTextFileSync(`${folder}/main.ts`, program(`${folder}/output`));
      const child = new Deno.Command(Deno.execPath(), {
        args: [
          "run",
          ...LOCK_FLAGS,
          "--allow-all",
          "--no-check",
          "--config",
          config,
          pathToFileURL(`${folder}/main.ts`).href,
        ],
        clearEnv: true,
        env: withoutBrowser(),
      }).spawn();
      const [ids, profile] = JSON.parse(await lineIn(`${folder}/output`));
      assert.ok(ids.length > 0 && ids.every(isAlive));
      assert.notEqual(read(`${profile}/DevToolsActivePort`), "");
      child.kill("SIGKILL");
      await child.status;
      await until(
        "no process of the browser is left",
        () => !ids.some(isAlive),
      );
      await until("its folder is gone", () => !existsSync(profile));
    } finally {
      Deno.removeSync(folder, { recursive: true });
    }
  },
});

/**
 * Returns the environment without the variable that names the shared browser.
 */
function withoutBrowser(): Record<string, string> {
  const { TEST_BROWSER: _, ...others } = Deno.env.toObject();
  return others;
}
