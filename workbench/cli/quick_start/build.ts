/**
 * The recipe for the bundle of `check`.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Recipe, runDeno } from "../../bundles/build.ts";
import { INSTALLATION } from "../../bundles/installation.ts";
import { CHECK_BUNDLE } from "./key.ts";

/** The time limit of each step, including the bundler's download, in ms. */
const TIMEOUT = 30_000;

const urlOf = (path: string) => new URL(path, import.meta.url).href;
const pathOf = (path: string) => fileURLToPath(urlOf(path));

const CONFIG = pathOf("../../judge.json");
const LOCK = pathOf("../../judge.lock");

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
  settings: [CONFIG, LOCK, pathOf("build.ts")],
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
  const imports = withSubpaths({
    ...JSON.parse(Deno.readTextFileSync(CONFIG)).imports,
    ...replacements,
    [urlOf("../../bundles/installation.ts")]: "./installation.js",
  });
  const importMap = `${folder}/import_map.json`;
  Deno.writeTextFileSync(importMap, JSON.stringify({ imports }));
  // The bundler may add to the lock file, so it gets a writable copy.
  Deno.writeFileSync(`${folder}/packages.lock`, Deno.readFileSync(LOCK));
  return [
    "--no-config",
    "--node-modules-dir=none",
    `--import-map=${importMap}`,
    `--lock=${folder}/packages.lock`,
  ];
}

/**
 * Adds an entry for the files inside each package. Deno does this for the
 * imports of a configuration file, but not for an import map.
 */
function withSubpaths(imports: Record<string, string>): Record<string, string> {
  const subpaths = Object.entries(imports)
    .filter(([, target]) => target.startsWith("npm:"))
    .map(([name, target]) => [`${name}/`, `${target.replace(":", ":/")}/`]);
  return { ...imports, ...Object.fromEntries(subpaths) };
}
