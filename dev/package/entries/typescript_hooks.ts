/**
 * Module hooks that provide the libraries and load TypeScript files. Older
 * versions of Node.js cannot load TypeScript at all, and Deno cannot load it
 * from `node_modules`.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { type RegisterHooksOptions } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parse } from "acorn";
import {
  importTypeScript,
  ProgramError,
  transpile,
  transpileQuickly,
} from "@glomers/cluster/transpilers";
import { resolveSource } from "@glomers/search/resolve-source";
import { libraryUrls } from "../library_urls.ts";

type Next<C, R> = (specifier: string, context: C) => Promise<R>;

interface LoadedModule {
  readonly format: "module";
  readonly source: string;
  readonly shortCircuit: true;
}

const TYPESCRIPT_URL = /^file:.*\.[cm]?ts$/;

/**
 * The URL of the bundled node library. Imports of "glomers" and of the
 * library's source file both resolve to this URL.
 */
const library = new URL("./maelstrom.js", import.meta.url).href;
const source = new URL("../../lib/maelstrom.ts", import.meta.url).href;
const own = { url: library, shortCircuit: true } as const;

export async function resolve<
  C extends { readonly parentURL?: string },
  R extends { readonly url: string },
>(
  specifier: string,
  context: C,
  next: Next<C, R>,
): Promise<R | { readonly url: string; readonly shortCircuit: true }> {
  const url = libraryUrls.get(specifier);
  if (url !== undefined) return { url, shortCircuit: true };
  const found = await next(specifier, context).catch((error) => {
    const { parentURL } = context;
    if (!parentURL?.startsWith("file:")) throw error;
    const file = resolveSource(specifier, fileURLToPath(parentURL));
    if (file === undefined) throw error;
    return next(pathToFileURL(file).href, context);
  });
  return found.url === source ? own : found;
}

export function load<C, R>(
  url: string,
  context: C,
  next: Next<C, R>,
): Promise<R | LoadedModule> {
  return TYPESCRIPT_URL.test(url) ? transpiled(url) : next(url, context);
}

/** The same hooks in synchronous form, which Deno requires. */
export const denoHooks: RegisterHooksOptions = {
  resolve(specifier, context, next) {
    const url = libraryUrls.get(specifier);
    if (url !== undefined) return { url, shortCircuit: true };
    const found = next(specifier, context);
    return found.url === source ? own : found;
  },
  load: (url, context, next) =>
    TYPESCRIPT_URL.test(url) && url.includes("/node_modules/")
      ? withoutTypes(url)
      : next(url, context),
};

function withoutTypes(url: string): LoadedModule {
  const file = fileURLToPath(url);
  const code = transpileQuickly(readFileSync(file, "utf8"), file);
  return { format: "module", source: code, shortCircuit: true };
}

/** Loads the TypeScript compiler only if the fast transpiler is not enough. */
async function transpiled(url: string): Promise<LoadedModule> {
  const file = fileURLToPath(url);
  try {
    const module = withoutTypes(url);
    // Node.js 20 lacks later syntax, such as `using`.
    parse(module.source, { ecmaVersion: 2025, sourceType: "module" });
    return module;
  } catch (error) {
    if (!(error instanceof ProgramError || error instanceof SyntaxError)) {
      throw error;
    }
    const source = transpile(
      await importTypeScript(),
      readFileSync(file, "utf8"),
      file,
    );
    if (source === undefined) throw error;
    return { format: "module", source, shortCircuit: true };
  }
}
