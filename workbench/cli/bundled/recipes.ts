/**
 * The recipes for the bundles of the commands.
 *
 * @module
 */
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { type Recipe, runDeno } from "@glomers/bundles";
import { INSTALLATION } from "@glomers/bundles/installation";
import { type BundleKey } from "@glomers/bundles/manifest";
import { CHECK_BUNDLE, SIMULATION_BUNDLE } from "./key.ts";

/** The time limit of each step, including the bundler's download, in ms. */
const TIMEOUT = 30_000;

const INSTALLATION_MODULE = "@glomers/bundles/installation";
const CONFIG = `${INSTALLATION}deno.json`;
const LOCK = `${INSTALLATION}deno.lock`;

/**
 * A replacement of `installation.ts`. The bundle may be outside the clone, so
 * it cannot locate the clone from its own URL.
 */
const FIXED_INSTALLATION = `export const INSTALLATION = ${
  JSON.stringify(INSTALLATION)
};
  export const IS_PACKAGE = false;`;

/** @param timeout the time limit of each step, in ms */
export const checkRecipe = (timeout: number = TIMEOUT): Recipe =>
  recipeOf(CHECK_BUNDLE, timeout, {
    // For Deno, the bundler would add an import of `node:module`.
    flags: ["--platform=browser", "--external=node:*", "--minify"],
  });

/** @param timeout the time limit of each step, in ms */
export const simulationRecipe = (timeout: number = TIMEOUT): Recipe =>
  recipeOf(SIMULATION_BUNDLE, timeout, {
    // A node's stack traces include the library's frames, so they need a map.
    flags: [
      "--platform=deno",
      "--sourcemap=linked",
      // The TypeScript compiler names this package but does not need it.
      "--external=source-map-support",
    ],
    otherEntries: [`${import.meta.dirname}/simulation/seed_worker.ts`],
  });

/** The differences between the bundles. */
interface Variant extends Pick<Recipe, "otherEntries"> {
  /** The flags of the bundler. */
  readonly flags: readonly string[];
}

function recipeOf(
  key: BundleKey,
  timeout: number,
  { flags, otherEntries = [] }: Variant,
): Recipe {
  return {
    ...key,
    otherEntries,
    root: INSTALLATION,
    settings: [LOCK, fileURLToPath(import.meta.url)],
    isOptional: true,
    timeout,
    configure,
    write(folder, resolution) {
      // The entry points must share no file. V8 caches a file's code for one
      // set of its flags, so the worker and the command would evict each other.
      for (const entry of [key.entry, ...otherEntries]) {
        runDeno([
          "bundle",
          ...resolution,
          ...flags,
          "--code-splitting",
          `--outdir=${folder}`,
          entry,
        ], { root: INSTALLATION, timeout });
      }
      return `${folder}/${basename(key.entry, ".ts")}.js`;
    },
  };
}

function configure(folder: string): string[] {
  Deno.writeTextFileSync(`${folder}/installation.js`, FIXED_INSTALLATION);
  const imports = {
    ...npmImports(),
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
