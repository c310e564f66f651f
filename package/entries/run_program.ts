/**
 * Uses Node.js to run a Maelstrom node program that was written for Deno. This
 * script strips the TypeScript types. It also starts the program's default
 * export, because the program cannot start itself in older versions of Node.js,
 * which lack `import.meta.main`.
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
    `${path} has no function as its default export: declare the program as ` +
      "`export default function (node: Node) { ... }`",
  );
  process.exit(1);
}
await run(program);
