/**
 * Maintains the store's relative links, as Maelstrom does. `current` leads to
 * the run that started last, `latest` to the run that finished last, and
 * `<workload>/latest` to the last finished run of a workload.
 *
 * @module
 */
import { basename, relative, resolve } from "node:path";
import { errorCodeOf, exists } from "@glomers/common/files";
import { foldersIn, runsIn } from "./run_folder.ts";

/** The names of the links at the top of the store. */
export const LINKS: readonly string[] = ["current", "latest"];

/** The error codes after which the store does without a link. */
const TOLERATED_ERRORS: ReadonlySet<unknown> = new Set([
  // A concurrent run created the link first, or the file is the user's.
  "EEXIST",
  // The file system has no symbolic links.
  "EPERM",
  "ENOSYS",
  "ENOTSUP",
  "EOPNOTSUPP",
]);

/**
 * Creates or replaces a symbolic link, if the file system has links. Any other
 * kind of file is kept.
 */
export function pointTo(path: string, link: string): void {
  removeLink(link);
  try {
    const target = relative(resolve(link, ".."), path) || ".";
    Deno.symlinkSync(target, link, { type: "dir" });
  } catch (error) {
    if (!TOLERATED_ERRORS.has(errorCodeOf(error))) throw error;
  }
}

/** Deletes a path if it is a symbolic link. */
export function removeLink(link: string): void {
  if (targetOf(link) === undefined) return;
  try {
    Deno.removeSync(link);
  } catch (error) {
    // A concurrent run may have deleted the link first.
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}

/** Returns the absolute target of a link, or undefined for any other path. */
export function targetOf(link: string): string | undefined {
  try {
    return resolve(link, "..", Deno.readLinkSync(link));
  } catch {
    return undefined;
  }
}

const isFinished = (run: string): boolean => exists(`${run}/results.json`);

/** Points each dangling link to the newest run that fits it, or deletes it. */
export function repairLinks(store: string): void {
  const workloads = foldersIn(store);
  repair(`${store}/current`, workloads);
  repair(`${store}/latest`, workloads);
  for (const folder of workloads) repair(`${folder}/latest`, [folder]);
}

function repair(link: string, workloads: readonly string[]): void {
  if (targetOf(link) === undefined || exists(link)) return;
  const runs = runsIn(workloads);
  const run = basename(link) === "current" ? runs.at(0) : runs.find(isFinished);
  if (run === undefined) removeLink(link);
  else pointTo(run, link);
}

/** Returns the path of the last finished run, even in a store without links. */
export function latestRun(store = "store"): string | undefined {
  if (exists(`${store}/latest`)) return `${store}/latest`;
  return runsIn(foldersIn(store)).find(isFinished);
}
