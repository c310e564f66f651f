/**
 * Builds the bundle of `check` and its manifest.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { messageOf } from "../../../lib/errors.ts";
import { type Manifest, stampOf } from "./manifest.ts";

/** The time limit of a build, including the bundler's download, in ms. */
const TIMEOUT = 30_000;

/**
 * The minimum age of a source file, in ms. Some file systems have timestamps
 * this coarse, so a second edit of a younger file might not change its stamp.
 */
const MIN_AGE = 2000;

/**
 * The number of outdated bundles to keep. A check that is still running loads
 * the code for its report from the bundle with which it started.
 */
const OLD_BUNDLES = 3;

const urlOf = (path: string) => new URL(path, import.meta.url).href;
const pathOf = (path: string) => fileURLToPath(urlOf(path));

const ENTRY = `${import.meta.dirname}/entry.ts`;
const CONFIG = pathOf("../../judge.json");
const LOCK = pathOf("../../judge.lock");

/** The replacements of slow modules; see `builtins/on_demand.ts`. */
const replacements = {
  "node:fs": urlOf("builtins/fs.ts"),
  "node:path": urlOf("builtins/path.ts"),
  "node:process": urlOf("builtins/process.ts"),
  "node:crypto": urlOf("builtins/rarely_used.ts"),
  "node:fs/promises": urlOf("builtins/rarely_used.ts"),
  "node:url": urlOf("builtins/rarely_used.ts"),
  "node:util": urlOf("builtins/rarely_used.ts"),
};

/**
 * Builds the bundle in a subfolder of `cache`, and records the outcome in
 * `manifestPath`. Returns undefined if the cache is not writable, if another
 * process is building the bundle, or if a source is being edited.
 *
 * @param timeout the time limit of the build, in ms
 */
export async function buildBundle(
  cache: string,
  manifestPath: string,
  timeout: number = TIMEOUT,
): Promise<Manifest | undefined> {
  try {
    Deno.mkdirSync(cache, { recursive: true });
    using lock = Deno.openSync(`${manifestPath}.lock`, {
      create: true,
      write: true,
    });
    if (!lock.tryLockSync(true)) return undefined;
    const manifest = await attemptBuild(cache, timeout);
    if (manifest !== undefined) {
      Deno.writeTextFileSync(`${manifestPath}.new`, JSON.stringify(manifest));
      Deno.renameSync(`${manifestPath}.new`, manifestPath);
    }
    deleteOldBundles(cache, manifest?.bundle);
    return manifest;
  } catch {
    return undefined; // The command works without the cache.
  }
}

async function attemptBuild(
  cache: string,
  timeout: number,
): Promise<Manifest | undefined> {
  const time = Date.now();
  const signal = AbortSignal.timeout(timeout);
  const bundle = `check-${time}`;
  const folder = `${cache}/${bundle}`;
  const flags = configure(folder);
  const files = [ENTRY, CONFIG, LOCK, pathOf("build.ts")];
  let outcome: Pick<Manifest, "bundle" | "failure"> = { bundle };
  try {
    const graph = await deno(["info", "--json", ...flags, ENTRY], signal);
    files.push(...sourcesIn(graph));
    await deno([
      "bundle",
      ...flags,
      // For Deno, the bundler would add an import of `node:module`.
      "--platform=browser",
      "--code-splitting",
      "--minify",
      `--outdir=${folder}`,
      ENTRY,
    ], signal);
  } catch (error) {
    outcome = { failure: messageOf(error) };
  }
  // Take the stamps first. If the files are still old afterward, then the
  // stamps describe the same contents that the bundler read.
  const stamps = Object.fromEntries(files.map((file) => [file, stampOf(file)]));
  const isEdited = files.some((file) => changeTimeOf(file) > time - MIN_AGE);
  if (isEdited || outcome.bundle === undefined) {
    Deno.removeSync(folder, { recursive: true });
  }
  if (isEdited) return undefined;
  return { deno: Deno.version.deno, time, stamps, ...outcome };
}

function changeTimeOf(file: string): number {
  const { ctime, mtime } = Deno.statSync(file);
  return (ctime ?? mtime)?.getTime() ?? Infinity;
}

/** Creates the bundle's folder, and returns the flags of the bundler. */
function configure(folder: string): string[] {
  const { imports } = JSON.parse(Deno.readTextFileSync(CONFIG));
  const importMap = `${folder}/import_map.json`;
  Deno.mkdirSync(folder);
  Deno.writeTextFileSync(
    importMap,
    JSON.stringify({ imports: withSubpaths({ ...imports, ...replacements }) }),
  );
  // The bundler may add to the lock file, so it gets a copy.
  Deno.copyFileSync(LOCK, `${folder}/packages.lock`);
  return [
    "--quiet",
    "--no-config",
    "--node-modules-dir=none",
    `--import-map=${importMap}`,
    `--lock=${folder}/packages.lock`,
  ];
}

/**
 * Adds an entry for the files inside each package. Deno does this for the
 * imports of a configuration file, but not for an import map.
 */
function withSubpaths(imports: Record<string, string>): Record<string, string> {
  const subpaths = Object.entries(imports)
    .filter(([, target]) => target.startsWith("npm:"))
    .map(([name, target]) => [`${name}/`, `${target.replace(":", ":/")}/`]);
  return { ...imports, ...Object.fromEntries(subpaths) };
}

/** Returns the local files in the output of `deno info --json`. */
function sourcesIn(graph: string): string[] {
  const { modules }: { modules: { specifier: string }[] } = JSON.parse(graph);
  return modules.map(({ specifier }) => specifier)
    .filter((specifier) => specifier.startsWith("file:"))
    .map((specifier) => fileURLToPath(specifier));
}

/**
 * Runs Deno and returns its output.
 *
 * @throws {Error} if Deno fails or `signal` is aborted
 */
async function deno(args: string[], signal: AbortSignal): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args,
    signal,
    env: { NO_COLOR: "1" },
    stdin: "null",
  }).output();
  const decoder = new TextDecoder();
  if (success) return decoder.decode(stdout);
  throw new Error(signal.aborted ? "timed out" : decoder.decode(stderr));
}

/** Deletes all but the newest bundles, and never the current bundle. */
function deleteOldBundles(cache: string, current: string | undefined): void {
  const bundles = Array.from(Deno.readDirSync(cache), ({ name }) => name)
    .filter((name) => /^check-\d+$/.test(name) && name !== current)
    .toSorted();
  for (const name of bundles.slice(0, -OLD_BUNDLES)) {
    Deno.removeSync(`${cache}/${name}`, { recursive: true });
  }
}
