/**
 * Bundles the code of each browser page, and caches it until its sources
 * change.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { messageOf } from "@glomers/maelstrom/basics";
import { build, type Recipe } from "./build.ts";
import { cachedBundle } from "./cache.ts";
import {
  areUnchanged,
  cacheFolders,
  findBundle,
  type Manifest,
  type Stamps,
} from "./manifest.ts";
import { INSTALLATION, IS_PACKAGE } from "@glomers/bundles/installation";
import { RunError } from "@glomers/common";
import { runEsbuild } from "./esbuild.ts";
import { appendLicenses } from "./licenses.ts";
import { LOCK_FLAGS } from "./lock.ts";
import { appendStandardLibrary } from "./standard_library.ts";

/** The entry point of each bundle. */
const entries = {
  report: "workbench/viewer/report/report.tsx",
  sweep: "workbench/viewer/sweep/main.tsx",
  runs: "workbench/lab/page/runs/runs.tsx",
  app: "workbench/lab/page/app.tsx",
  editor: "workbench/lab/page/editor/text_editor.ts",
  language: "workbench/lab/language/worker.ts",
  archive: "workbench/lab/run/project/archive.ts",
  worker: "workbench/lab/worker/worker.ts",
} as const;

export type BundleEntry = keyof typeof entries;

function recipeOf(name: BundleEntry): Recipe {
  const entry = INSTALLATION + entries[name];
  return {
    name,
    entry,
    root: INSTALLATION,
    settings: [
      "deno.lock",
      "workbench/bundles/bundle.ts",
      "workbench/bundles/esbuild.ts",
      "workbench/bundles/licenses.ts",
      "workbench/bundles/standard_library.ts",
    ]
      .map((path) => INSTALLATION + path),
    configure: () => [...LOCK_FLAGS],
    write(folder, graph) {
      const script = `${folder}/${name}.js`;
      runEsbuild(graph, folder, [{
        entryPoints: { [name]: entry },
        platform: "browser",
        // The language service requires these only under Node.js.
        external: ["fs", "path"],
        supported: { using: false },
        jsx: "automatic",
        jsxImportSource: "preact",
        minify: true,
        sourcemap: "external",
      }]);
      const packages = appendLicenses(script);
      if (name === "language") appendStandardLibrary(script, packages);
      return script;
    },
  };
}

/** The bundles that this process built while no cache folder was writable. */
const inMemory = new Map<BundleEntry, { inputs: Stamps; code: string }>();

/**
 * Checks whether a bundle is prebuilt or cached. If it is neither, {@linkcode
 * bundle} must build it, which takes several seconds.
 */
export const isBundled = (entry: BundleEntry): boolean =>
  IS_PACKAGE ||
  findBundle(recipeOf(entry), cacheFolders(INSTALLATION)) !== undefined;

/**
 * Returns the JavaScript of a page, and builds it unless it is prebuilt or
 * cached.
 *
 * @param folders the cache folders, in order of preference
 * @throws {RunError} if the bundle cannot be built
 */
export function bundle(
  entry: BundleEntry,
  folders: readonly string[] = cacheFolders(INSTALLATION),
): string {
  if (IS_PACKAGE) {
    return readFileSync(`${INSTALLATION}dist/pages/${entry}.js`, "utf8");
  }
  const manifest = cachedBundle(recipeOf(entry), folders);
  return manifest === undefined ? bundleInMemory(entry) : codeOf(manifest);
}

function bundleInMemory(entry: BundleEntry): string {
  const known = inMemory.get(entry);
  if (known !== undefined && areUnchanged(known.inputs)) return known.code;
  const folder = makeTemporaryFolder();
  try {
    const manifest = build(recipeOf(entry), folder);
    const code = codeOf(manifest);
    inMemory.set(entry, { inputs: manifest.inputs, code });
    return code;
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

function makeTemporaryFolder(): string {
  try {
    // The paths in a source map are relative to the real folder.
    return Deno.realPathSync(Deno.makeTempDirSync({ prefix: "glomers-" }));
  } catch (error) {
    throw new RunError(
      "Cannot bundle the page's code without a writable folder. Set " +
        `XDG_CACHE_HOME or TMPDIR. Deno reported: ${messageOf(error)}`,
    );
  }
}

/** Matches what Deno says about a download that failed. */
const NETWORK_ERROR =
  /error sending request|Failed (?:caching npm package|loading https?:)|Bad response/i;

/** @throws {RunError} if the build failed */
function codeOf({ script, failure = "" }: Manifest): string {
  if (script !== undefined) return readFileSync(script, "utf8");
  const [reason] = failure.split("Stack backtrace:");
  const advice = NETWORK_ERROR.test(reason)
    ? "On first use, Deno downloads the bundler and the page's libraries from " +
      "npm. Once you are online, run `glomers report` with the run's folder to " +
      "write the report. "
    : "";
  throw new RunError(
    `Cannot bundle the page's code. ${advice}` +
      `Deno reported: ${reason.trim().replaceAll(/\s*\n\s*/g, " ")}`,
  );
}

/**
 * Escapes code for an inline `<script>` element, in which `</script` and `<!--`
 * would affect HTML parsing even inside a string.
 */
export const escapeInlineScript = (code: string): string =>
  code.replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
