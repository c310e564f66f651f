/**
 * Opens pages in headless Chromium, if it is installed.
 *
 * @module
 */
import { pathToFileURL } from "node:url";
import { type Browser, type Page } from "playwright-core";
import { onPath } from "../system/on_path.ts";

/** The path of Chromium, or undefined if it is not on PATH. */
export const CHROMIUM: string | undefined = onPath("chromium");

/** Returns the message for work that is skipped because Chromium is missing. */
export const skipped = (what: string) =>
  `skipped: no chromium on PATH, so ${what} (apt-get install chromium)`;

export const FLAGS: readonly string[] = [
  // Chromium's sandbox does not work as root, which is common in containers.
  "--no-sandbox",
  "--disable-dev-shm-usage",
  // The pages are trusted, so they need neither separate nor spare processes.
  "--disable-site-isolation-trials",
];

/**
 * Starts Chromium.
 *
 * @throws {Error} if it is missing or does not start
 */
export async function launch(): Promise<Browser> {
  // Playwright loads slowly, and most importers of this module open no page.
  const { chromium } = await import("playwright-core");
  return await chromium.launch({ executablePath: CHROMIUM, args: [...FLAGS] });
}

/** An open page and the problems that it has caused. */
export interface Opened extends AsyncDisposable {
  readonly page: Page;
  /** Errors, warnings, and requests to other origins. */
  readonly problems: readonly string[];
}

export interface PageSettings {
  /** @default "light" */
  readonly colorScheme?: "light" | "dark";
  /** In CSS pixels. @default 1440 by 900 */
  readonly viewport?: { readonly width: number; readonly height: number };
  /** JavaScript that runs before the page's own. */
  readonly before?: string;
}

const SIZE = { width: 1440, height: 900 };

/** The timeout for page operations, in ms. */
export const TIMEOUT = 120_000;

/** The URLs that a browser resolves without a file or the network. */
const IN_MEMORY = /^(data|blob):/;

/** A browser tab that is reused for one URL after another. */
export class Tab {
  #complaints: string[] = [];
  #isOwn: (url: string) => boolean = () => true;

  private constructor(private readonly page: Page) {
    // The timeout is long because the machine may be busy. Popups inherit it
    // from the context.
    page.context().setDefaultTimeout(TIMEOUT);
    page.on("console", (message) => {
      if (["error", "warning"].includes(message.type())) {
        this.#complaints.push(`${message.type()}: ${message.text()}`);
      }
    });
    page.on("pageerror", (error) => this.#complaints.push(`thrown: ${error}`));
    page.on("request", (request) => {
      const url = request.url();
      if (!this.#isOwn(url) && !IN_MEMORY.test(url)) {
        this.#complaints.push(`asked for ${url}`);
      }
    });
  }

  static async in(browser: Browser): Promise<Tab> {
    return new Tab(await browser.newPage());
  }

  /**
   * Opens a local file or a URL of a test server.
   *
   * @param end called when the returned page is disposed
   */
  async open(
    path: string | URL,
    { colorScheme = "light", viewport = SIZE, before }: PageSettings,
    end: () => void | Promise<void>,
  ): Promise<Opened> {
    const { page } = this;
    const complaints: string[] = this.#complaints = [];
    this.#isOwn = owns(path);
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    const script = before === undefined
      ? undefined
      : await page.addInitScript(before);
    await page.goto(path instanceof URL ? path.href : pathToFileURL(path).href);
    return {
      page,
      problems: complaints,
      async [Symbol.asyncDispose]() {
        await script?.dispose();
        await end();
      },
    };
  }

  /** Stops the current page and resets the tab's settings. */
  async clear(): Promise<void> {
    await this.page.goto("about:blank");
    await this.page.context().setOffline(false);
  }

  close(): Promise<void> {
    return this.page.close();
  }
}

/**
 * Returns a test for the URLs that a page may request: its own file or its
 * server.
 */
function owns(path: string | URL): (url: string) => boolean {
  if (!(path instanceof URL)) {
    return (url) => url.split("#")[0] === pathToFileURL(path).href;
  }
  return (url) => url.startsWith(`${path.origin}/`);
}

/** Opens a page in a new tab, which closes when the page is disposed. */
export async function open(
  browser: Browser,
  path: string | URL,
  settings: PageSettings = {},
): Promise<Opened> {
  const tab = await Tab.in(browser);
  return await tab.open(path, settings, () => tab.close());
}
