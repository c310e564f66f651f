/**
 * Uses Node.js to run a node program that was written for Deno. It strips the
 * types, and it starts the program's default export itself because older
 * versions of Node.js have no `import.meta.main`.
 *
 * Usage: `node run_program.js FILE [ARGUMENTS]`
 *
 * @module
 */
import { register } from "node:module";
import { resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { type Program, run } from "../../lib/maelstrom.ts";

register("./typescript_hooks.js", import.meta.url);

const [file] = process.argv.splice(2, 1);
const path = resolve(file);
const { default: program }: { readonly default?: Program } = await import(
  pathToFileURL(path).href
);
if (typeof program !== "function") {
  console.error(
    `${path} has no function as its default export: a node is ` +
      "`export default function (node: Node) { ... }`",
  );
  process.exit(1);
}
await run(program);
