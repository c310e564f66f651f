/**
 * Starts a headless Chromium for the tests of one thread.
 *
 * Threads must not share a browser. Chromium holds each new page and worker
 * until every connected Playwright has resumed it, so a thread that is busy
 * with another test would stall the pages of all threads.
 *
 * @module
 */
import { type Browser } from "playwright-core";
import { CHROMIUM, FLAGS, TIMEOUT } from "./chromium.ts";
import { read, until } from "../system/processes.ts";

/**
 * A shell script that runs the browser until process $0 exits or the file
 * $1/stop appears, and then removes the folder $1. It survives the signals that
 * a terminal or a timeout sends to the whole process group, so that it can
 * still clean up.
 */
const WATCH = `{
  trap : HUP TERM
  folder=$1
  shift
  "$@" & browser=$!
  while kill -0 $0 && kill -0 $browser && [ ! -e "$folder/stop" ]; do
    sleep 0.5
  done
  kill $browser
  wait $browser
  # Its last processes may still write there.
  for try in 1 2 3 4 5 6 7 8 9; do rm -rf "$folder" && break; sleep 0.5; done
} </dev/null >/dev/null 2>&1 &`;

/** The flags that Playwright passes when it launches a browser itself. */
const AS_PLAYWRIGHT = [
  "--headless",
  "--hide-scrollbars",
  "--force-color-profile=srgb",
  // Disable background network traffic and prompts.
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--disable-default-apps",
  "--disable-extensions",
  "--disable-field-trial-config",
  "--disable-breakpad",
  "--no-first-run",
  "--disable-features=OptimizationHints,MediaRouter,PreconnectToSearch," +
  "NetworkTimeServiceQuerying,PaintHolding,HttpsUpgrades," +
  // These popups would cost a CPU second in each new window.
  "WebUIOmniboxPopup,WebUIOmniboxAimPopup",
  "--password-store=basic",
  "--metrics-recording-only",
  // Do not throttle pages in the background.
  "--disable-background-timer-throttling",
  "--disable-backgrounding-occluded-windows",
  "--disable-renderer-backgrounding",
  "--disable-hang-monitor",
  "--disable-ipc-flooding-protection",
  // Emulate a mouse.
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
  if (!success) throw new Error("could not start the browser's shell script");
}

/** A running browser. */
export interface TestBrowser {
  readonly browser: Browser;
  /** The temporary folder of its profile. */
  readonly folder: string;
  /** Disconnects from the browser, which then exits. */
  stop(): Promise<void>;
}

/** Starts a browser, which exits with this process at the latest. */
export async function startBrowser(): Promise<TestBrowser> {
  const folder = Deno.makeTempDirSync({ prefix: "chromium_" });
  await start(folder);
  const address = () =>
    /^(\d+)\n(\S+)/.exec(read(`${folder}/DevToolsActivePort`));
  await until("the browser prints its address", () => address() !== null);
  const [, port, path] = address() ?? [];
  const { chromium } = await import("playwright-core");
  const browser = await chromium.connectOverCDP(
    `ws://127.0.0.1:${port}${path}`,
    { timeout: TIMEOUT },
  );
  return {
    browser,
    folder,
    async stop() {
      await browser.close();
      Deno.writeTextFileSync(`${folder}/stop`, "");
    },
  };
}
