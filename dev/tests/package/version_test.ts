/** `package.json` is the only file that states the version of the project. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { readManifest } from "../../package/manifest.ts";
import { filesBelow } from "@glomers/test-support/system";

const root = new URL("../../../", import.meta.url);
const read = (path: string): string =>
  readFileSync(new URL(path, root), "utf8");

Deno.test("version: the newest release in the changelog has it", () => {
  const newest = /^## (\d+\.\d+\.\d+)/m.exec(read("CHANGELOG.md"))?.[1];
  assert.equal(newest, readManifest().version);
});

/** The folders that hold the project's own files. "" is the top level. */
const FOLDERS = [
  "",
  ".ci/",
  ".github/",
  "beyond/",
  "checkers/",
  "dev/",
  "docs/",
  "examples/",
  "exercises/",
  "lessons/",
  "lib/",
  "tests/",
  "workbench/",
];

/**
 * Lock files list other packages, and a measurement keeps the version at which
 * it was made. The rest are pictures and archives.
 */
const IGNORED = /\.(lock|sum|png|svg|tgz)$|^docs\/data\//;

Deno.test("version: only the changelog repeats it", () => {
  // The top level may also have compiled solutions, which have no extension.
  const paths = FOLDERS.flatMap(filesBelow)
    .filter((path) => /\w[./]/.test(path) && !IGNORED.test(path));
  // The version of a dependency, as in name@1.2.3, may be the same by chance.
  const version = new RegExp(
    `(?<![@\\d.])${RegExp.escape(readManifest().version)}(?!\\.?\\d)`,
  );
  const stating = paths.filter((path) => version.test(read(path)));
  assert.deepEqual(stating.sort(), ["CHANGELOG.md", "package.json"]);
});

Deno.test("version: run.sh, run.cmd and the npm package install the same Deno", () => {
  const ofScript = /^version=(\S+)$/m.exec(read("run.sh"))?.[1];
  const ofWindows = /^set "GLOMERS_VERSION=(\S+)"$/m.exec(read("run.cmd"))?.[1];
  const ofPackage = /^const VERSION = "(\S+)";$/m
    .exec(read("workbench/cli/dispatch/run_in_deno.ts"))?.[1];
  assert.ok(ofScript);
  assert.equal(ofWindows, ofScript);
  assert.equal(ofPackage, ofScript);
});
