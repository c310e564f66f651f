/**
 * Identifies the version of the code on which measurements were taken.
 *
 * @module
 */
import manifest from "../../package.json" with { type: "json" };

/** Returns a phrase such as `version 1.0.0`, for the pages in docs/data/. */
export function measuredAt(): string {
  const changelog = Deno.readTextFileSync(
    new URL("../../CHANGELOG.md", import.meta.url),
  );
  const hasChanges = /^## Unreleased\n+(###|-)/m.test(changelog);
  return `version ${manifest.version}${
    hasChanges ? " with later changes" : ""
  }`;
}
