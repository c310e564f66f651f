/**
 * Finds and transpiles TypeScript files for the module hooks, which cannot wait.
 *
 * @module
 */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parse } from "acorn";
import {
  ProgramError,
  transpile,
  transpileQuickly,
} from "@glomers/cluster/transpilers";
import { resolveSource } from "@glomers/search/resolve-source";
import { isCompiler } from "../compiler_file.ts";

/** Returns the URL of an import that the runtime has not found, if it has one. */
export function findSource(
  specifier: string,
  parentUrl: string | undefined,
): string | undefined {
  if (!parentUrl?.startsWith("file:")) return undefined;
  const file = resolveSource(specifier, fileURLToPath(parentUrl));
  return file === undefined ? undefined : pathToFileURL(file).href;
}

/** Loads the TypeScript compiler only if the fast transpiler is not enough. */
export function javaScriptAt(url: string): string {
  const file = fileURLToPath(url);
  const text = readFileSync(file, "utf8");
  try {
    const code = transpileQuickly(text, file);
    // The fast transpiler keeps syntax that Node.js lacks, such as decorators.
    parse(code, { ecmaVersion: "latest", sourceType: "module" });
    return code;
  } catch (error) {
    if (!(error instanceof ProgramError || error instanceof SyntaxError)) {
      throw error;
    }
    const code = transpile(requireCompiler(), text, file);
    if (code === undefined) throw error;
    return code;
  }
}

/** Loads the compiler in its mode for browsers, like `importTypeScript`. */
function requireCompiler(): Parameters<typeof transpile>[0] {
  const name = readdirSync(new URL(".", import.meta.url)).find(isCompiler);
  Reflect.set(process, "browser", true);
  try {
    return createRequire(import.meta.url)(`./${name}`).default;
  } finally {
    Reflect.deleteProperty(process, "browser");
  }
}
