/**
 * The docs call the package `glomers`, and its released name still resolves.
 */
import assert from "node:assert/strict";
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
