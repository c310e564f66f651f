/**
 * One headless Chromium for all test files of a `deno test`, which run in one
 * process: what a page is made of is compiled once.
 *
 * @module
 */
import { type Browser, chromium } from "playwright-core";
import { CHROMIUM, FLAGS } from "./chromium.ts";
import { read, until } from "../processes.ts";

/** Names the browser's folder to all threads of this process. */
const VARIABLE = "TEST_BROWSER";

/**
 * Runs a browser until the process $0 has ended, however it did, then removes
 * the folder $1. It outlives signals to all that a terminal or a time limit
 * ends; what a shell has in the background ignores Ctrl-C anyway.
 */
const WATCH = `{
  trap : HUP TERM
  folder=$1
  shift
  "$@" & browser=$!
  while kill -0 $0 && kill -0 $browser; do sleep 0.5; done
  kill $browser
  wait $browser
  # Its last processes may still write there.
  for try in 1 2 3 4 5 6 7 8 9; do rm -rf "$folder" && break; sleep 0.5; done
} </dev/null >/dev/null 2>&1 &`;

/** What Playwright sets as well when it starts a browser itself. */
const AS_PLAYWRIGHT = [
  "--headless",
  "--hide-scrollbars",
  "--force-color-profile=srgb",
  // It asks nobody for anything, and offers nothing.
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--disable-default-apps",
  "--disable-extensions",
  "--disable-field-trial-config",
  "--disable-breakpad",
  "--no-first-run",
  "--disable-features=OptimizationHints,MediaRouter,PreconnectToSearch," +
  "NetworkTimeServiceQuerying,PaintHolding,HttpsUpgrades",
  "--password-store=basic",
  "--metrics-recording-only",
  // A page that is behind others works as fast, and as often as it likes.
  "--disable-background-timer-throttling",
  "--disable-backgrounding-occluded-windows",
  "--disable-renderer-backgrounding",
  "--disable-hang-monitor",
  "--disable-ipc-flooding-protection",
  // There is a mouse.
  "--blink-settings=primaryHoverType=2,availableHoverTypes=2," +
  "primaryPointerType=4,availablePointerTypes=4",
];

async function start(folder: string): Promise<void> {
  const { success } = await new Deno.Command("sh", {
    args: [
      "-c",
      WATCH,
      `${Deno.pid}`,
      folder,
      `${CHROMIUM}`,
      ...FLAGS,
      ...AS_PLAYWRIGHT,
      `--user-data-dir=${folder}`,
      "--remote-debugging-port=0",
      "--no-startup-window",
    ],
  }).output();
  if (!success) throw new Error("no shell starts the browser");
}

/** Connects to the browser; who does so first starts it. */
export async function connect(): Promise<Browser> {
  let folder = Deno.env.get(VARIABLE);
  if (folder === undefined) {
    folder = Deno.makeTempDirSync({ prefix: "chromium_" });
    Deno.env.set(VARIABLE, folder);
    await start(folder);
  }
  const address = () =>
    /^(\d+)\n(\S+)/.exec(read(`${folder}/DevToolsActivePort`));
  await until("the browser says where it listens", () => address() !== null);
  const [, port, path] = address() ?? [];
  return await chromium.connectOverCDP(`ws://127.0.0.1:${port}${path}`);
}
