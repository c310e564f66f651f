/**
 * Pages in a real browser: headless Chromium, if the machine has one.
 *
 * @module
 */
import { type Browser, chromium, type Page } from "playwright-core";
import { onPath } from "../on_path.ts";

/** Where it is; undefined if PATH has none. */
export const CHROMIUM: string | undefined = onPath("chromium");

/** Tells that something is left out for want of a browser. */
export const skipped = (what: string) =>
  `skipped: no chromium on PATH, so ${what} (apt-get install chromium)`;

export const FLAGS: readonly string[] = [
  // As root, as in a container, Chromium has no sandbox.
  "--no-sandbox",
  "--disable-dev-shm-usage",
  // All pages are ours: none needs a process to itself, nor one in reserve.
  "--disable-site-isolation-trials",
];

/** @throws {Error} there is no Chromium, or it does not start */
export function launch(): Promise<Browser> {
  return chromium.launch({ executablePath: CHROMIUM, args: [...FLAGS] });
}

/** A page, and what it should not have done. */
export interface Opened extends AsyncDisposable {
  readonly page: Page;
  /** Errors, warnings, and requests to anybody else. */
  readonly complaints: readonly string[];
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

/** So long a page may take for what is waited for, in ms. */
const PATIENCE = 120_000;

/** One page, in which one address is opened after the other. */
export class Tab {
  #complaints: string[] = [];
  #isOwn: (url: string) => boolean = () => true;

  private constructor(private readonly page: Page) {
    // A machine that has other work takes its time.
    page.setDefaultTimeout(PATIENCE);
    page.on("console", (message) => {
      if (["error", "warning"].includes(message.type())) {
        this.#complaints.push(`${message.type()}: ${message.text()}`);
      }
    });
    page.on("pageerror", (error) => this.#complaints.push(`thrown: ${error}`));
    page.on("request", (request) => {
      const url = request.url();
      if (!this.#isOwn(url) && !url.startsWith("data:")) {
        this.#complaints.push(`asked for ${url}`);
      }
    });
  }

  static async in(browser: Browser): Promise<Tab> {
    return new Tab(await browser.newPage());
  }

  /**
   * Opens a file as a person would, by its path, or what a server of ours has.
   *
   * @param end what becomes of the tab when nobody looks at the page any more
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
    await page.goto(path instanceof URL ? path.href : `file://${path}`);
    return {
      page,
      complaints,
      async [Symbol.asyncDispose]() {
        await script?.dispose();
        await end();
      },
    };
  }

  /** Ends all that its page does, and what was made of its surroundings. */
  async clear(): Promise<void> {
    await this.page.goto("about:blank");
    await this.page.context().setOffline(false);
  }

  close(): Promise<void> {
    return this.page.close();
  }
}

/** What a page may ask for: itself, or all that its server has. */
function owns(path: string | URL): (url: string) => boolean {
  if (!(path instanceof URL)) {
    return (url) => url.split("#")[0] === `file://${path}`;
  }
  const own = `${path.origin}/`;
  return (url) => url.startsWith(own) || url.startsWith(`blob:${own}`);
}

/** Opens a page of its own, which is closed when nobody looks at it any more. */
export async function open(
  browser: Browser,
  path: string | URL,
  settings: PageSettings = {},
): Promise<Opened> {
  const tab = await Tab.in(browser);
  return await tab.open(path, settings, () => tab.close());
}
