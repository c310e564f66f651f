/**
 * Lists the releases, and reads their sources from Git's history. An archive or
 * a shallow clone lacks that history, so read it only in slow tests.
 *
 * @module
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { sized } from "../support/sizes.ts";

/** The commit of each release, oldest first. */
export const RELEASES: readonly string[] = [
  "79bc596",
  "9ad586c",
  "d4a792c",
  "10443e1e",
  "ba08fa6a",
  "44478b2c",
  "f77e98e1",
  "abb4aac6",
  "126f4e3e",
  "a860d343",
  "fb65787c",
  "b8b60d52",
  "378cadff",
  "4542b9c6",
  "8c730837",
  "828c8ef9",
  "4a8975e0",
];

/** The release with which benchmarks and comparisons are made. */
export const LAST_RELEASE: string = RELEASES[RELEASES.length - 1];

/**
 * Returns the releases whose programs are simulated. Without `TRIES=all`, these
 * are the oldest and the newest, so that a release does not lengthen CI.
 */
export function releasesSince(oldest: string): readonly string[] {
  const all = RELEASES.slice(RELEASES.indexOf(oldest));
  return sized({ quick: [oldest, ...all.slice(1).slice(-1)], full: all });
}

/** Returns the text of a file, whose path is relative to the project's root. */
export const readReleased = (commit: string, path: string): string =>
  git("show", `${commit}:${path}`);

/** Returns the paths of all files at or below the given paths. */
export const listReleased = (commit: string, paths: string[]): string[] =>
  git("ls-tree", "-r", "--full-tree", "--name-only", commit, ...paths)
    .match(/.+/g) ?? [];

/** Writes all files of a release to a new folder. */
export function extractReleased(commit: string, folder: string): void {
  const archive = resolve(folder, "release.tar");
  mkdirSync(folder);
  // In a subfolder, Git would archive only that subfolder.
  git("-C", "../..", "archive", "--output", archive, commit);
  execFileSync("tar", ["-xf", archive, "-C", folder]);
  rmSync(archive);
}

function git(...args: string[]): string {
  const { error, status, stdout, stderr } = spawnSync("git", args, {
    cwd: import.meta.dirname,
    encoding: "utf8",
  });
  if (status !== 0) {
    throw new Error(
      `Cannot read a release with \`git ${args.join(" ")}\`. ` +
        "This requires Git and a complete clone. In a shallow clone, " +
        `run \`git fetch --unshallow\`.\n${error?.message ?? stderr}`,
    );
  }
  return stdout;
}
