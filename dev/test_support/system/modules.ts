/**
 * Reads the project's import graph.
 *
 * @module
 */
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { join, relative } from "pathe";

const root = new URL("../../../", import.meta.url);

/**
 * Lists the files in a folder as paths relative to the project root.
 *
 * @param folder a path such as `lib/`, or an empty string for top-level files
 * only
 */
export function filesBelow(folder: string): string[] {
  const top = fileURLToPath(root);
  const options = { recursive: folder !== "", withFileTypes: true } as const;
  return readdirSync(join(top, folder), options)
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(top, join(parentPath, name)));
}

/** Lists the TypeScript files among {@linkcode filesBelow}. */
export const modulesBelow = (folder: string): string[] =>
  filesBelow(folder).filter((path) => /\.tsx?$/.test(path));

/** Returns the specifiers of a module's static and dynamic imports. */
export function specifiersOf(path: string): string[] {
  const text = Deno.readTextFileSync(new URL(path, root));
  const found = [
    ...text.matchAll(
      /^(?:import|export)\b(?:[^"';]*?\bfrom)? ?"([^"]+)";/gms,
    ),
    ...text.matchAll(/^[^*`"/]*\bimport\(\s*"([.@][^"]+)",?\s*\)/gm),
  ];
  return found.map(([, specifier]) => specifier);
}

/**
 * Returns the imports of a module. The project's modules appear as paths, and
 * others as their specifiers.
 */
export function importsOf(path: string): string[] {
  return specifiersOf(path).map((specifier) => {
    if (!/^(\.|@glomers\/)/.test(specifier)) return specifier;
    const url = specifier.startsWith(".")
      ? new URL(specifier, new URL(path, root)).href
      : import.meta.resolve(specifier);
    return url.slice(root.href.length);
  });
}

/** Returns the transitive imports of a module, including type imports. */
export function transitiveImportsOf(path: string): Set<string> {
  const found = new Set([path]);
  for (const name of found) {
    if (name.endsWith(".ts")) {
      importsOf(name).forEach((imported) => found.add(imported));
    }
  }
  return found;
}
