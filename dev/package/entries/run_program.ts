/**
 * Starts a node program in Node.js or Deno. This script provides the node
 * library and strips the TypeScript types. It also calls the program's default
 * export, because an imported program does not start itself.
 *
 * Usage: `node run_program.js FILE [ARGUMENTS]`
 *
 * @module
 */
import { resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { type Program, run } from "@glomers/maelstrom";
import { registerModuleHooks } from "../module_hooks.ts";
import * as sources from "./typescript_sources.ts";

registerModuleHooks(() => sources);

const [file] = process.argv.splice(2, 1);
// Deno keeps a separate list of the arguments.
globalThis.Deno?.args.shift();
const path = resolve(file);
const { default: program }: { readonly default?: Program } = await import(
  pathToFileURL(path).href
);
if (typeof program !== "function") {
  console.error(
    `${path} has no function as its default export: declare the program as ` +
      "`export default function (node: Node) { ... }`",
  );
  process.exit(1);
}
await run(program);
