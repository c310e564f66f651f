/**
 * The docs call the package `glomers`, and its released name still resolves.
 */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { filesBelow } from "@glomers/test-support/system";
import manifest from "../../../package.json" with { type: "json" };

const entryPoints = Object.keys(manifest.exports)
  .filter((path) => path !== "./package.json")
  .map((path) => path.slice(".".length));

Deno.test("package names: both resolve to the same sources in a clone", () => {
  assert.ok(entryPoints.includes("/testing"));
  for (const entryPoint of entryPoints) {
    assert.equal(
      import.meta.resolve(`${manifest.name}${entryPoint}`),
      import.meta.resolve(`@gossip-glomers/maelstrom${entryPoint}`),
    );
  }
});

// cspell:ignore bunx

const SEARCHED =
  ".github beyond checkers dev docs examples exercises lessons lib workbench";

/** A command or specifier that looks up one of our names in a registry. */
const DOWNLOAD =
  /\b(?:(?:npx|bunx|(?:p?npm|yarn|bun|deno)\s+(?:i|install|add|exec|x|dlx))(?:[\s,]+(?!--no-install|--name)-[\w-]+)*[\s,]+|npm:|jsr:)@?(?:gossip-)?glomers(?!-\S*\.tgz|\.t)/;

Deno.test("package names: no page, template or message downloads them", () => {
  for (const text of ["npx -y\nglomers", "npm i -D glomers", "npm:glomers"]) {
    assert.match(text, DOWNLOAD);
  }
  const files = [
    ...filesBelow("").filter((file) => file.endsWith(".md")),
    ...SEARCHED.split(" ").flatMap((folder) => filesBelow(`${folder}/`)),
  ].filter((file) => !/\/tests\/|\.png$/.test(file));
  const unsafe = files.filter((file) =>
    DOWNLOAD.test(Deno.readTextFileSync(INSTALLATION + file))
  );
  assert.deepEqual(unsafe, []);
});
