/**
 * Measures a run's HTML report: its size, load time and frame rate, and the
 * overhead of writing it.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Browser, type Page } from "playwright-core";
import { median } from "@glomers/checkers/history";
import { readStoredRun } from "@glomers/store/stored-run";
import {
  CHROMIUM,
  launch,
  simulateAndStore,
  skipped,
} from "@glomers/test-support/browser";
import { echo } from "@glomers/solutions";
import flood from "./nodes/flood.ts";
import { openPage, pollPage } from "./page.ts";
import { atLeast, atMost, noTarget, type Row } from "./row.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "report";
const path = (file: string) => fileURLToPath(new URL(file, import.meta.url));

/**
 * Returns the flags of challenge 3d. With these flags, the benchmark's `flood`
 * node program sends 48 messages per broadcast value.
 */
const run3d = (seconds: number) =>
  "-w broadcast --node-count 25 --rate 100 --latency 100 --topology tree4 " +
  `--time-limit ${seconds}`;

/** Returns the time from opening a report until its diagram is drawn, in ms. */
async function firstPicture(browser: Browser, file: string): Promise<number> {
  const page = await openPage(browser);
  // The page records the time itself, because polling it would add a delay.
  await page.addInitScript(`
    const look = () => {
      const canvas = document.querySelector(".diagram canvas");
      const isDrawn = canvas && canvas.width > 300;
      if (isDrawn) requestAnimationFrame(() => drawn = performance.now());
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);`);
  await page.goto(`file://${file}`);
  const ms = await pollPage(page, "globalThis.drawn");
  await page.close();
  return ms;
}

/**
 * Returns the longest time for which the page is unresponsive while loading, in
 * ms.
 */
async function longestPause(browser: Browser, file: string): Promise<number> {
  const page = await openPage(browser);
  await page.addInitScript(`
    globalThis.longest = 1;
    new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) {
        longest = Math.max(longest, duration);
      }
    }).observe({ type: "longtask" });`);
  await page.goto(`file://${file}`);
  await pollPage(
    page,
    "document.querySelector('.tab svg, .tab canvas') ? 1 : 0",
  );
  await page.waitForTimeout(1000);
  const ms = await pollPage(page, "globalThis.longest");
  await page.close();
  return ms;
}

/** The number of frames to measure. */
const FRAMES = 120;

/**
 * Returns the frames per second while an action is performed in every frame.
 */
async function frameRate(page: Page, act: string): Promise<number> {
  return Number(
    await page.evaluate(`new Promise((resolve) => {
      const canvas = document.querySelector(".diagram canvas");
      const wheel = (event) => canvas.dispatchEvent(
        new WheelEvent("wheel", {
          bubbles: true, cancelable: true, clientX: 700, clientY: 300, ...event,
        }));
      let frame = 0, start = 0;
      const next = (now) => {
        if (frame === 0) start = now;
        if (frame === ${FRAMES}) {
          return resolve(${FRAMES} / (now - start) * 1000);
        }
        ${act};
        frame++;
        requestAnimationFrame(next);
      };
      requestAnimationFrame(next);
    })`),
  );
}

/**
 * Scripts that simulate user input once per frame. Each script reverses
 * direction halfway through the measurement.
 */
const moves: Readonly<Record<string, string>> = {
  "zooming in and out": `wheel({ deltaY: frame < ${FRAMES / 2} ? -120 : 120 })`,
  "panning while zoomed in": `wheel({ deltaX: frame < ${
    FRAMES / 2
  } ? 40 : -40 })`,
};

async function* inBrowser(
  browser: Browser,
  file: string,
  count: number,
): AsyncGenerator<Row> {
  const page = await openPage(browser);
  await page.goto(`file://${file}`);
  // The workload's panel is drawn shortly after the diagram.
  await pollPage(
    page,
    "document.querySelector('.tab svg, .tab canvas') ? 1 : 0",
  );
  // Clear the highlight and zoom out, so that every message is drawn.
  for (const key of ["Escape", "Escape", "0"]) await page.keyboard.press(key);
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  /** Returns the busy time of the page's main thread, in seconds. */
  const worked = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "TaskDuration")?.value ?? NaN;
  };
  const all = count.toLocaleString("en");
  for (const [name, act] of Object.entries(moves)) {
    const before = await worked();
    const rate = await frameRate(page, act);
    const work = (await worked() - before) * 1000 / FRAMES;
    yield atLeast(50, {
      area,
      figure: `${name}, ${all} messages`,
      value: rate,
      unit: "frames/s",
      peer: "headless Chromium without a GPU",
    });
    yield atMost(20, {
      area,
      figure: `${name}, ${all} messages, CPU time per frame`,
      value: work,
      unit: "ms",
      peer: "50 frames/s; counts only the page's main thread",
    });
    for (let i = 0; i < 12; i++) await page.keyboard.press("w");
  }
  await page.close();
}

/**
 * Returns the duration of `simulate --seed` in seconds, and the bytes that it
 * writes.
 */
function cost(cwd: string, ...flags: readonly string[]) {
  const start = performance.now();
  const { code, stderr } = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--quiet",
      "--allow-all",
      "--config",
      path("../../deno.json"),
      path("../../glomers.ts"),
      "simulate",
      "--program",
      path("../../broadcast.ts"),
      "--seed",
      "bench",
      ...run3d(20).split(" "),
      ...flags,
    ],
    cwd,
    stdout: "null",
  }).outputSync();
  const seconds = (performance.now() - start) / 1000;
  if (code !== 0) throw new Error(new TextDecoder().decode(stderr));
  const latest = Deno.realPathSync(`${cwd}/store/latest`);
  const bytes = [...Deno.readDirSync(latest)]
    .filter(({ isFile }) => isFile)
    .reduce(
      (sum, { name }) => sum + Deno.statSync(`${latest}/${name}`).size,
      0,
    );
  return { seconds, bytes };
}

function* costs(): Generator<Row> {
  const folder = Deno.makeTempDirSync();
  try {
    cost(folder); // The first run bundles the report's code and caches it.
    const [withOne, without] = [[], ["--no-report"]].map((flags) => {
      const runs = [1, 2, 3].map(() => cost(folder, ...flags));
      return {
        seconds: median(runs.map(({ seconds }) => seconds)),
        bytes: runs[0].bytes,
      };
    });
    yield atMost(1.5, {
      area,
      figure: "3d with simulate --seed: time relative to --no-report",
      value: withOne.seconds / without.seconds,
      unit: "x",
      peer: `${withOne.seconds.toFixed(2)} s and ${
        without.seconds.toFixed(2)
      } s`,
    });
    yield noTarget({
      area,
      figure: "3d with simulate --seed: bytes relative to --no-report",
      value: withOne.bytes / without.bytes,
      unit: "x",
      peer: `${(withOne.bytes / 1e6).toFixed(2)} MB and ${
        (without.bytes / 1e6).toFixed(2)
      } MB`,
    });
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

export async function* rows(): AsyncGenerator<Row> {
  using short = await simulateAndStore(flood, run3d(22));
  const file = await short.report();
  const { messages } = await readStoredRun(short.folder);
  const count = (messages?.count ?? 0).toLocaleString("en");
  yield atMost(3, {
    area,
    figure: `3d, size of a report with ${count} messages`,
    value: Deno.statSync(file).size / 1e6,
    unit: "MB",
    peer: "small enough for an email attachment",
  });
  if (CHROMIUM === undefined) {
    console.error(
      skipped("the rendering time and frame rate are not measured"),
    );
  } else {
    const browser = await launch();
    const times: number[] = [];
    for (let i = 0; i < 5; i++) times.push(await firstPicture(browser, file));
    yield atMost(1000, {
      area,
      figure: `3d, ${count} messages, time to first render`,
      value: median(times),
      unit: "ms",
      peer: "no noticeable delay",
    });
    using busy = await simulateAndStore(
      echo,
      "-w echo --node-count 3 --rate 1000 --time-limit 11",
    );
    yield atMost(1000, {
      area,
      figure: `echo, ${
        busy.result.operations.toLocaleString("en")
      } operations, longest unresponsive period while the page loads`,
      value: await longestPause(browser, await busy.report()),
      unit: "ms",
      peer: "no noticeable delay",
    });
    using long = await simulateAndStore(flood, run3d(98));
    const run = await readStoredRun(long.folder);
    const { count: all = 0, sampling = 0 } = run.messages ?? {};
    if (sampling !== 1) throw new Error(`the report kept only ${all} messages`);
    yield* inBrowser(browser, await long.report(), all);
    await browser.close();
  }
  yield* costs();
}
