/**
 * Lets users' modules import the package's libraries, even if no `package.json`
 * lists the package, and lets Node.js import TypeScript.
 *
 * @module
 */
import { createRequire } from "node:module";
import process from "node:process";
import { registerModuleHooks } from "../module_hooks.ts";

// This module runs first. Of the methods that we use, Node.js added this one last.
if (!("getOrInsertComputed" in Map.prototype)) {
  console.error(
    `glomers requires Node.js 26 or later, not ${process.version}.`,
  );
  process.exit(2);
}

// The transpilers are loaded on demand, because most commands need none.
const requireSources = () =>
  createRequire(import.meta.url)("./typescript_sources.js");

registerModuleHooks("Deno" in globalThis ? undefined : requireSources);
