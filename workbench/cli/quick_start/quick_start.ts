/**
 * Runs `check` from a cached bundle. Loading the command's several hundred
 * modules one by one takes longer than checking 100,000 operations.
 *
 * The bundle is only a cache. It is used only while all its sources are
 * unchanged, and the command runs from source whenever it is unavailable. This
 * module must load quickly, so it imports no `node:` module and no package.
 *
 * @module
 */
import { type Manifest, readCurrentManifest } from "./manifest.ts";

/**
 * The parent of each bundle's folder. A bundle is thus two folders below the
 * root, like the modules that locate the root relative to their own URL.
 */
const CACHE = "../../../.deno";

/**
 * The environment variable that makes `check` run from source, which gives
 * readable stack traces and profiles.
 */
const FROM_SOURCE = "GLOMERS_NO_BUNDLE";

/**
 * Runs the command and ends the process, if the command is a `check` that the
 * bundle can run. Otherwise it returns, and the caller must run the command.
 */
export async function tryQuickStart(args: readonly string[]): Promise<void> {
  const [name, ...rest] = args[0] === "workbench" ? args.slice(1) : args;
  if (name !== "check" || import.meta.dirname === undefined) return;
  if (Deno.env.get(FROM_SOURCE)) return;
  const cache = `${import.meta.dirname}/${CACHE}`;
  const manifestPath = `${cache}/check.json`;
  const manifest = readCurrentManifest(manifestPath);
  // A copy of the project must not rely on the sources of the original.
  const isOurs = manifest?.stamps[`${import.meta.dirname}/entry.ts`];
  const { bundle } = (isOurs ? manifest : await build(cache, manifestPath)) ??
    {};
  if (bundle === undefined) return;
  const url = new URL(`${CACHE}/${bundle}/entry.js`, import.meta.url).href;
  // Another process may have deleted the bundle since the manifest was read.
  const entry: typeof import("./entry.ts") | undefined = await import(url)
    .catch(() => undefined);
  await entry?.tryCheck(rest);
}

async function build(
  cache: string,
  manifestPath: string,
): Promise<Manifest | undefined> {
  // Deno would load a module with a literal specifier at every start.
  const url = new URL("./build.ts", import.meta.url).href;
  const { buildBundle }: typeof import("./build.ts") = await import(url);
  return await buildBundle(cache, manifestPath);
}
