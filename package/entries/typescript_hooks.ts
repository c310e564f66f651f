/**
 * Module hooks that load TypeScript files in versions of Node.js without
 * built-in TypeScript support.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { transform } from "sucrase";

type Next<C, R> = (specifier: string, context: C) => Promise<R>;

/**
 * The URL of the bundled node library. Imports of "glomers" and of the
 * library's source file both resolve to this URL.
 */
const library = new URL("./maelstrom.js", import.meta.url).href;
const source = new URL("../../lib/maelstrom.ts", import.meta.url).href;

export async function resolve<C, R extends { readonly url: string }>(
  specifier: string,
  context: C,
  next: Next<C, R>,
): Promise<R | { readonly url: string; readonly shortCircuit: true }> {
  const own = { url: library, shortCircuit: true } as const;
  if (specifier === "glomers") return own;
  const found = await next(specifier, context);
  return found.url === source ? own : found;
}

export function load<C, R>(
  url: string,
  context: C,
  next: Next<C, R>,
): Promise<R> | {
  readonly format: "module";
  readonly source: string;
  readonly shortCircuit: true;
} {
  if (!/^file:.*\.[cm]?ts$/.test(url)) return next(url, context);
  const { code } = transform(readFileSync(fileURLToPath(url), "utf8"), {
    transforms: ["typescript"],
    disableESTransforms: true,
    preserveDynamicImport: true,
  });
  return { format: "module", source: code, shortCircuit: true };
}
