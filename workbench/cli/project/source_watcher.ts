/**
 * Detects changes to the source files of a project. It polls, because file
 * system events are unreliable on network drives and in containers, and because
 * many editors save by replacing the file.
 *
 * @module
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorCodeOf } from "@glomers/common/files";
import { type Project } from "./project.ts";

/** The time between two scans, in ms. */
const POLL_INTERVAL = 250;

/** Matches hidden files, and folders that contain generated files. */
const IGNORED = /^(\..*|target|node_modules|__pycache__|venv)$/;

/** Returns a text that changes whenever a source file is saved or removed. */
export function fingerprintSources({ root, language }: Project): string {
  return listFiles(root, language.sourceFiles).flatMap((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats ? [`${path} ${stats.mtimeMs} ${stats.size}`] : [];
  }).join("\n");
}

/** Lists the files whose names match a pattern, except generated ones. */
export function listFiles(
  folder: string,
  pattern: RegExp,
  isRoot: boolean = true,
): string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (IGNORED.test(entry.name)) return [];
    // Below the root, `store` may be a package instead of the stored runs.
    if (isRoot && entry.name === "store") return [];
    if (entry.isDirectory()) return listFiles(path, pattern, false);
    return pattern.test(entry.name) ? [path] : [];
  });
}

/** Lists a folder, which may have been removed since its parent was listed. */
function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    const code = errorCodeOf(error);
    if (code === "ENOENT" || code === "EACCES") return [];
    throw error;
  }
}

/**
 * Waits until a fingerprint has changed and then stayed the same for one more
 * scan, so that a save of several files counts once. Also returns when the
 * signal is aborted.
 */
export async function waitForChange(
  fingerprint: () => string,
  signal: AbortSignal,
): Promise<void> {
  let previous = fingerprint();
  let hasChanged = false;
  while (!signal.aborted) {
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL));
    const latest = fingerprint();
    if (latest !== previous) hasChanged = true;
    else if (hasChanged) return;
    previous = latest;
  }
}
