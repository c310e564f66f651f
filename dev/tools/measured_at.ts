/**
 * Identifies the version of the code on which measurements were taken.
 *
 * @module
 */
import { spawnSync } from "node:child_process";

/** Returns a phrase such as `commit 817c7a4`, for the pages in docs/data/. */
export function measuredAt(): string {
  const { status, stdout } = spawnSync(
    "git",
    ["rev-parse", "--short", "HEAD"],
    { cwd: import.meta.dirname, encoding: "utf8" },
  );
  return status === 0 ? `commit ${stdout.trim()}` : "an unknown commit";
}
