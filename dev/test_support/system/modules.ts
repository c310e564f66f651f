/**
 * Reads the project's import graph.
 *
 * @module
 */
const root = new URL("../../../", import.meta.url);

/**
 * Lists the modules in a folder as paths relative to the project root.
 *
 * @param folder a path such as `lib/`, or an empty string for top-level files
 * only
 */
export function modulesBelow(folder: string): string[] {
  return [...Deno.readDirSync(new URL(folder || ".", root))].flatMap(
    (entry) => {
      const path = `${folder}${entry.name}`;
      if (entry.isDirectory) {
        return folder === "" ? [] : modulesBelow(`${path}/`);
      }
      return /\.tsx?$/.test(path) ? [path] : [];
    },
  );
}

/**
 * Returns the static and dynamic imports of a module. Project modules appear as
 * paths and packages as names.
 */
export function importsOf(path: string): string[] {
  const url = new URL(path, root);
  const text = Deno.readTextFileSync(url);
  const found = [
    ...text.matchAll(
      /^(?:import|export)\b(?:[^"';]*?\bfrom)? ?"([^"]+)";/gms,
    ),
    ...text.matchAll(/^[^*`"/]*\bimport\("(\.[^"]+)"\)/gm),
  ];
  return found.map(([, name]) =>
    name.startsWith(".")
      ? new URL(name, url).href.slice(root.href.length)
      : name
  );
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
