/**
 * Bundles the checkers into one file for Node.js, Deno and browsers. Both npm
 * packages contain this file.
 *
 * @module
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { writeBundle } from "./write_bundle.ts";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

/** @throws {Error} if bundling fails */
export function bundleCheckers(output: string): void {
  // One import can shadow `JSON` only after all modules are in one file, so
  // the polyfills are added in a second pass.
  const joined = `${output}.joined.mjs`;
  writeBundle(`${INSTALLATION}checkers/mod.ts`, joined);
  const polyfills = import.meta.resolve("./polyfills.ts");
  const code = readFileSync(joined, "utf8");
  writeFileSync(
    joined,
    `import { Iterator, JSON } from "${polyfills}";\n${code}`,
  );
  const config = `--config=${INSTALLATION}deno.json`;
  writeBundle(joined, output, [...LOCK_FLAGS, config]);
  rmSync(joined);
}
