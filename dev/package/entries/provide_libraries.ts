/**
 * Lets users' modules import the package's libraries, even if no `package.json`
 * lists the package, and lets Node.js import TypeScript.
 *
 * @module
 */
import { createRequire } from "node:module";
import { registerModuleHooks } from "../module_hooks.ts";

// The transpilers are loaded on demand, because most commands need none.
const requireSources = () =>
  createRequire(import.meta.url)("./typescript_sources.js");

registerModuleHooks("Deno" in globalThis ? undefined : requireSources);
