/**
 * Bundles the code of each browser page, and caches it until its sources
 * change.
 *
 * @module
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { fileURLToPath } from "node:url";
import { messageOf } from "../../lib/errors.ts";
import { RunError } from "../cluster/nodes/node_host.ts";
import { writeBundle } from "./bundler.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));

/**
 * The entry point of each bundle, with the folders that contain its sources.
 */
const entries = {
  report: { file: "viewer/report/report.tsx", folders: ["viewer", "checkers"] },
  runs: {
    file: "lab/page/runs/runs.tsx",
    folders: ["lab", "viewer", "checkers"],
  },
  app: {
    file: "lab/page/app.tsx",
    folders: [
      "lab",
      "viewer",
      "workbench",
      "checkers",
      "lib",
      "lessons",
      "exercises",
    ],
  },
  editor: { file: "lab/page/editor/text_editor.ts", folders: ["lab"] },
  worker: {
    file: "lab/worker/worker.ts",
    folders: ["lab", "viewer", "workbench", "checkers", "lib"],
  },
} as const;

export type Entry = keyof typeof entries;

/** The folder of cached bundles. */
const CACHE_FOLDER = `${root}.deno/viewer`;

const pathOf = (entry: Entry, cacheFolder: string): string =>
  `${cacheFolder}/${fingerprint(entries[entry].folders)}-${entry}.js`;

/** Returns the location of a prebuilt bundle in the published package. */
const prebuiltUrl = (entry: Entry): URL =>
  new URL(`../pages/${entry}.js`, import.meta.url);

/**
 * Checks whether a bundle is prebuilt or cached. If it is neither, {@linkcode
 * bundle} must build it, which takes several seconds.
 */
export const isBundled = (entry: Entry): boolean =>
  existsSync(prebuiltUrl(entry)) || existsSync(pathOf(entry, CACHE_FOLDER));

/**
 * Returns the JavaScript of a page, and builds it unless it is prebuilt or
 * cached.
 *
 * @throws {RunError} if the bundle cannot be built or cached
 */
export function bundle(
  entry: Entry,
  cacheFolder = CACHE_FOLDER,
): string {
  const prebuilt = prebuiltUrl(entry);
  if (existsSync(prebuilt)) return readFileSync(prebuilt, "utf8");
  const { file } = entries[entry];
  const path = pathOf(entry, cacheFolder);
  try {
    if (!existsSync(path)) buildBundle(entry, file, cacheFolder, path);
    return readFileSync(path, "utf8");
  } catch (error) {
    if (error instanceof RunError) throw error;
    throw new RunError(
      `Cannot cache the page's code in ${cacheFolder}: ${messageOf(error)}`,
    );
  }
}

/** Hashes the sources, the lock file and the bundler. */
function fingerprint(folders: readonly string[]): string {
  const hash = createHash("sha256");
  const files = folders.flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true })
      .map((name) => `${root}${folder}/${name}`)
  ).filter((path) => statSync(path).isFile()).toSorted();
  const bundler = `${root}workbench/store/bundler.ts`;
  for (const path of [...files, `${root}deno.lock`, bundler]) {
    hash.update(readFileSync(path)).update("\0");
  }
  return hash.digest("hex").slice(0, 16);
}

function buildBundle(
  entry: string,
  file: string,
  cacheFolder: string,
  path: string,
): void {
  mkdirSync(cacheFolder, { recursive: true });
  // Concurrent builds of this bundle, in any process, wait for the lock.
  using lock = Deno.openSync(`${cacheFolder}/${entry}.lock`, {
    create: true,
    write: true,
  });
  lock.lockSync(true);
  if (existsSync(path)) return;
  const temporary = `${path}.new`;
  const errorOutput = writeBundle(`${root}${file}`, temporary);
  if (errorOutput !== undefined) {
    const [reason] = errorOutput.split("Stack backtrace:");
    throw new RunError(
      "Cannot bundle the page's code. On first use, Deno downloads its " +
        "bundler and the page's libraries from npm. Once you are online, run " +
        "`workbench report` with the run's folder to write the report. " +
        `Deno reported: ${reason.trim().replaceAll(/\s*\n\s*/g, " ")}`,
    );
  }
  // Delete outdated versions of this bundle.
  for (const name of readdirSync(cacheFolder)) {
    if (name.endsWith(`-${entry}.js`) && !path.endsWith(`/${name}`)) {
      rmSync(`${cacheFolder}/${name}`, { force: true });
    }
  }
  renameSync(temporary, path);
}

/**
 * Escapes code for an inline `<script>` element, in which `</script` and `<!--`
 * would affect HTML parsing even inside a string.
 */
export const escapeInlineScript = (code: string): string =>
  code.replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
