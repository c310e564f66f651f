/** `package.json` is the only file that states the version of the project. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { readManifest } from "../../package/manifest.ts";
import { modulesBelow } from "@glomers/test-support/system";

const root = new URL("../../../", import.meta.url);
const read = (path: string): string =>
  readFileSync(new URL(path, root), "utf8");

Deno.test("version: the newest release in the changelog has it", () => {
  const newest = /^## (\d+\.\d+\.\d+)/m.exec(read("CHANGELOG.md"))?.[1];
  assert.equal(newest, readManifest().version);
});

Deno.test("version: settings, build scripts and docs do not repeat it", () => {
  const pages = readdirSync(new URL("docs/", root))
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`);
  const paths = [
    "deno.json",
    "README.md",
    "CONTRIBUTING.md",
    "dev/package/README.md",
    ...pages,
    ...modulesBelow("dev/package/"),
    ...modulesBelow("dev/tests/package/"),
  ];
  // The version of a dependency, as in name@1.2.3, may be the same by chance.
  const version = new RegExp(
    `(?<![@\\d.])${RegExp.escape(readManifest().version)}(?!\\.?\\d)`,
  );
  assert.match(read("package.json"), version);
  assert.deepEqual(paths.filter((path) => version.test(read(path))), []);
});

Deno.test("version: run.sh and the npm package install the same Deno", () => {
  const ofScript = /^version=(\S+)$/m.exec(read("run.sh"))?.[1];
  const ofPackage = /^const VERSION = "(\S+)";$/m
    .exec(read("workbench/cli/dispatch/run_in_deno.ts"))?.[1];
  assert.ok(ofScript);
  assert.equal(ofPackage, ofScript);
});
