/**
 * Measures the lab, the project's browser app: its simulation speed, time to
 * first paint, frame rate, and the time to check an exercise.
 *
 * @module
 */
import { type Browser, type Page } from "playwright-core";
import { broadcast } from "@glomers/solutions";
import { catalog, type Job, type JobResult } from "@glomers/lab/site";
import { CHROMIUM, launch, Site, skipped } from "@glomers/test-support/browser";
import { median } from "@glomers/checkers/history";
import { parseRun } from "@glomers/cluster/options";
import { LiveDocument } from "@glomers/store/document";
import { simulate } from "@glomers/cluster/run";
import { editorRows } from "./editor.ts";
import { checkRows } from "./exercise_check.ts";
import { openPage, pollPage } from "./page.ts";
import { atLeast, atMost, noTarget, type Row } from "./row.ts";

const area = "lab";

/** The flags of stage 3d. */
const run3d =
  "-w broadcast --program broadcast.ts --node-count 25 --rate 100 " +
  "--latency 100 --time-limit 20 --seed bench";
/**
 * The flags of a small run, similar to the run that the lab shows to a
 * first-time visitor.
 */
const small = "-w broadcast --program broadcast.ts --node-count 5 --rate 10 " +
  "--latency 100 --time-limit 10 --nemesis partition --nemesis-interval 3 " +
  "--seed bench";

/** The number of unmeasured runs that warm up the JIT compiler. */
const WARM = 3;
/** The number of measured runs. */
const TIMES = 7;

/** Returns the time to simulate and record stage 3d in this process, in ms. */
async function timeInDeno(): Promise<number> {
  const run = parseRun(run3d.split(" "));
  const times: number[] = [];
  for (let i = 0; i < WARM + TIMES; i++) {
    const { onMessage } = new LiveDocument();
    const start = performance.now();
    await simulate(run, broadcast, { onMessage });
    if (i >= WARM) times.push(performance.now() - start);
  }
  return median(times);
}

/**
 * Returns the time to simulate and record stage 3d in a Web Worker of an
 * otherwise idle page, in ms.
 */
async function timeInWorker(page: Page): Promise<number> {
  const job: Job = {
    run: parseRun(run3d.split(" ")),
    source: { main: "broadcast.ts", files: catalog().programs },
    want: "document",
  };
  const times: number[] = [];
  await page.evaluate(`{
    const code = document.getElementById("worker").textContent;
    const blob = new Blob([code], { type: "text/javascript" });
    globalThis.bench = new Worker(URL.createObjectURL(blob), {
      type: "module",
    });
  }`);
  for (let i = 0; i < WARM + TIMES; i++) {
    const { took } = await page.evaluate<JobResult>(`
      new Promise((resolve, reject) => {
        bench.onmessage = ({ data }) => {
          if (data.kind === "done") resolve(data.outcome);
          if (data.kind === "failed") reject(new Error(data.failure.message));
        };
        bench.postMessage({ id: 1, job: ${JSON.stringify(job)} });
      }).then(({ took }) => ({ took }))`);
    if (i >= WARM) times.push(took);
  }
  await page.evaluate("bench.terminate()");
  return median(times);
}

/**
 * A page script that records when the ring, the lab's diagram of the nodes, is
 * first drawn.
 */
const WATCH = `
  globalThis.drawnAt = undefined;
  const isDrawn = (selector) => {
    const canvas = document.querySelector(selector);
    return canvas && canvas.width > 300;
  };
  const look = () => {
    const isThere = isDrawn(".round canvas");
    if (isThere) requestAnimationFrame(() => drawnAt = performance.now());
    else requestAnimationFrame(look);
  };
  requestAnimationFrame(look);`;

async function open(browser: Browser, address: URL): Promise<Page> {
  const page = await openPage(browser);
  await page.addInitScript(WATCH);
  await page.goto(address.href);
  return page;
}

/** Returns the time from navigation to the first drawing of the ring, in ms. */
const firstPicture = (page: Page): Promise<number> =>
  pollPage(page, "globalThis.drawnAt");

/** Returns the time from pressing Ctrl-Enter to the next verdict, in ms. */
async function timeToRerun(page: Page): Promise<number> {
  await page.getByRole("textbox", { name: "Source code" }).click();
  await page.keyboard.press("ControlOrMeta+End");
  const times: number[] = [];
  for (let i = 0; i < TIMES; i++) {
    await page.keyboard.insertText("\n// changed");
    // The lab also reruns automatically after an edit, but only after a delay,
    // so the keyboard shortcut starts the run first.
    const begun = Number(
      await page.evaluate(`(() => {
        globalThis.seenAt = undefined;
        let hasBegun = false;
        const look = () => {
          const isBusy = document.querySelector("main").ariaBusy === "true";
          hasBegun ||= isBusy;
          if (isBusy || !hasBegun) requestAnimationFrame(look);
          else requestAnimationFrame(() => seenAt = performance.now());
        };
        look();
        return performance.now();
      })()`),
    );
    await page.keyboard.press("ControlOrMeta+Enter");
    times.push(await pollPage(page, "globalThis.seenAt") - begun);
    await page.waitForTimeout(800);
  }
  return median(times);
}

/** Returns the frames per second during automatic playback of the ring. */
async function frameRate(page: Page): Promise<number> {
  const rates: number[] = [];
  for (let i = 0; i < 5; i++) {
    rates.push(Number(
      await page.evaluate(`new Promise((resolve) => {
        let frames = 0, start = 0;
        const next = (now) => {
          if (frames === 0) start = now;
          if (now - start > 1000) return resolve(1000 * frames / (now - start));
          frames++;
          requestAnimationFrame(next);
        };
        requestAnimationFrame(next);
      })`),
    ));
  }
  return median(rates);
}

export async function* rows(): AsyncGenerator<Row> {
  if (CHROMIUM === undefined) {
    return console.error(skipped("the lab is not measured"));
  }
  await using site = new Site();
  await using browser = await launch();
  const screens = {
    "the start screen": site.address(""),
    "a run of 5 nodes": site.addressOf(small),
  };
  for (const [name, address] of Object.entries(screens)) {
    const pictures: number[] = [];
    for (let i = 0; i < 5; i++) {
      await using page = await open(browser, address);
      pictures.push(await firstPicture(page));
    }
    yield atMost(1000, {
      area,
      figure: `time to first render, ${name}`,
      value: median(pictures),
      unit: "ms",
      peer: "from navigation to the first drawing, in a new page",
    });
  }
  // Open one page at a time, because a page that is playing back a run keeps
  // one CPU core busy.
  const still = await openPage(browser);
  await still.goto(site.address("#lesson").href);
  const page = await timeInWorker(still);
  await still.close();
  const deno = await timeInDeno();
  yield atLeast(0.5, {
    area,
    figure: "3d in a browser worker: speed relative to Deno",
    value: deno / page,
    unit: "x",
    peer: `${page.toFixed(0)} ms in the browser, ${deno.toFixed(0)} ms in Deno`,
  });
  yield* editorRows(browser);
  yield* checkRows(browser, site);
  const large = await open(browser, site.addressOf(run3d));
  await firstPicture(large);
  yield atLeast(50, {
    area,
    figure: "playback of 25 nodes",
    value: await frameRate(large),
    unit: "frames/s",
    peer: "headless Chromium without a GPU",
  });
  yield noTarget({
    area,
    figure: "3d, time from Ctrl-Enter until the new result is displayed",
    value: await timeToRerun(large),
    unit: "ms",
    peer: "for reference",
  });
  await large.close();
  const few = await open(browser, site.addressOf(small));
  await firstPicture(few);
  yield atMost(2000, {
    area,
    figure: "5 nodes, time from Ctrl-Enter until the new result is displayed",
    value: await timeToRerun(few),
    unit: "ms",
    peer: "short enough for interactive editing",
  });
}
