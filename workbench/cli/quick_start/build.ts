/**
 * The recipe for the bundle of `check`.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Recipe, runDeno } from "@glomers/bundles";
import { INSTALLATION } from "@glomers/bundles/installation";
import { CHECK_BUNDLE } from "./key.ts";

/** The time limit of each step, including the bundler's download, in ms. */
const TIMEOUT = 30_000;

const urlOf = (path: string) => new URL(path, import.meta.url).href;

const INSTALLATION_MODULE = "@glomers/bundles/installation";
const CONFIG = `${INSTALLATION}deno.json`;
const LOCK = `${INSTALLATION}deno.lock`;

/** The replacements of slow modules; see `builtins/on_demand.ts`. */
const replacements = {
  "node:fs": urlOf("builtins/fs.ts"),
  "node:path": urlOf("builtins/path.ts"),
  "node:process": urlOf("builtins/process.ts"),
  "node:child_process": urlOf("builtins/rarely_used.ts"),
  "node:crypto": urlOf("builtins/rarely_used.ts"),
  "node:fs/promises": urlOf("builtins/rarely_used.ts"),
  "node:url": urlOf("builtins/rarely_used.ts"),
  "node:util": urlOf("builtins/rarely_used.ts"),
};

/**
 * A replacement of `installation.ts`. The bundle may be outside the clone, so
 * it cannot locate the clone from its own URL.
 */
const FIXED_INSTALLATION = `export const INSTALLATION = ${
  JSON.stringify(INSTALLATION)
};
  export const IS_PACKAGE = false;`;

/** @param timeout the time limit of each step, in ms */
export const checkRecipe = (timeout: number = TIMEOUT): Recipe => ({
  ...CHECK_BUNDLE,
  root: INSTALLATION,
  settings: [LOCK, fileURLToPath(import.meta.url)],
  isOptional: true,
  timeout,
  configure,
  write(folder, flags) {
    runDeno([
      "bundle",
      ...flags,
      // For Deno, the bundler would add an import of `node:module`.
      "--platform=browser",
      "--code-splitting",
      "--minify",
      `--outdir=${folder}`,
      CHECK_BUNDLE.entry,
    ], { root: INSTALLATION, timeout });
    return `${folder}/entry.js`;
  },
});

function configure(folder: string): string[] {
  Deno.writeTextFileSync(`${folder}/installation.js`, FIXED_INSTALLATION);
  const imports = {
    ...npmImports(),
    ...replacements,
    // Other packages import the module by name, and its own package by path.
    [INSTALLATION_MODULE]: "./installation.js",
    [import.meta.resolve(INSTALLATION_MODULE)]: "./installation.js",
  };
  const importMap = `${folder}/import_map.json`;
  Deno.writeTextFileSync(importMap, JSON.stringify({ imports }));
  // The bundler may add to the lock file, so it gets a writable copy.
  Deno.writeFileSync(`${folder}/packages.lock`, Deno.readFileSync(LOCK));
  return [
    `--config=${CONFIG}`,
    `--import-map=${importMap}`,
    `--lock=${folder}/packages.lock`,
  ];
}

/**
 * Returns the project's npm packages, with an entry for the files inside each.
 * Deno adds those entries to a configuration file, but not to an import map.
 */
function npmImports(): Record<string, string> {
  const { imports }: { imports: Record<string, string> } = JSON.parse(
    Deno.readTextFileSync(CONFIG),
  );
  return Object.fromEntries(
    Object.entries(imports)
      .filter(([, target]) => /^npm:[^/]/.test(target))
      .flatMap(([name, target]) => [
        [name, target],
        [`${name}/`, `${target.replace(":", ":/")}/`],
      ]),
  );
}
