/**
 * The page's code as one script, made once and kept until its sources change.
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

/** What there is to be bundled, with the folders that it is made from. */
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
    ],
  },
  editor: { file: "lab/page/editor/text_editor.ts", folders: ["lab"] },
  worker: {
    file: "lab/worker/worker.ts",
    folders: ["lab", "viewer", "workbench", "checkers", "lib"],
  },
} as const;

export type Entry = keyof typeof entries;

/** Where pages' code is kept. */
const KEPT = `${root}.deno/viewer`;

const pathOf = (entry: Entry, kept: string): string =>
  `${kept}/${fingerprint(entries[entry].folders)}-${entry}.js`;

/** What a package has ready. */
const readyOf = (entry: Entry): URL =>
  new URL(`../pages/${entry}.js`, import.meta.url);

/** Whether a page's code is there, which else takes seconds. */
export const isBundled = (entry: Entry): boolean =>
  existsSync(readyOf(entry)) || existsSync(pathOf(entry, KEPT));

/**
 * A page's code; a package has it ready.
 *
 * @param kept the folder where it is kept
 * @returns JavaScript for a browser
 * @throws {RunError} it can't be made, and why
 */
export function bundle(
  entry: Entry,
  kept = KEPT,
): string {
  const ready = readyOf(entry);
  if (existsSync(ready)) return readFileSync(ready, "utf8");
  const { file } = entries[entry];
  const path = pathOf(entry, kept);
  try {
    if (!existsSync(path)) make(entry, file, kept, path);
    return readFileSync(path, "utf8");
  } catch (error) {
    if (error instanceof RunError) throw error;
    throw new RunError(
      `The page's code can't be kept in ${kept}: ${messageOf(error)}`,
    );
  }
}

/** Of all that the page is made from, and by. */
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

function make(
  entry: string,
  file: string,
  kept: string,
  path: string,
): void {
  mkdirSync(kept, { recursive: true });
  // Who else wants it at the same time, in this process or another, waits.
  using lock = Deno.openSync(`${kept}/${entry}.lock`, {
    create: true,
    write: true,
  });
  lock.lockSync(true);
  if (existsSync(path)) return;
  const own = `${path}.new`;
  const complaint = writeBundle(`${root}${file}`, own);
  if (complaint !== undefined) {
    const [reason] = complaint.split("Stack backtrace:");
    throw new RunError(
      "The page's code can't be bundled. The first time, Deno fetches its " +
        "bundler and the page's libraries from npm; with a network, " +
        "`workbench report` and the run's folder make up for it. " +
        `What it said: ${reason.trim().replaceAll(/\s*\n\s*/g, " ")}`,
    );
  }
  // What others are made of is of no more use.
  for (const name of readdirSync(kept)) {
    if (name.endsWith(`-${entry}.js`) && !path.endsWith(`/${name}`)) {
      rmSync(`${kept}/${name}`, { force: true });
    }
  }
  renameSync(own, path);
}

/**
 * Code that may stand in a page: a script ends at the first end tag, wherever it
 * stands, but after these.
 */
export const inert = (code: string): string =>
  code.replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
