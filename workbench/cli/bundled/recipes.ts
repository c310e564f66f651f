/**
 * The recipes for the bundles of the commands.
 *
 * @module
 */
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import type { BuildOptions } from "esbuild";
import { cachedBundle, type Recipe, runEsbuild } from "@glomers/bundles";
import { bundleInBackground } from "@glomers/bundles/background";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { type BundleKey, type Manifest } from "@glomers/bundles/manifest";
import { CHECK_BUNDLE, SIMULATION_BUNDLE } from "./key.ts";

/** The time limit of each step, including the bundler's download, in ms. */
const TIMEOUT = 120_000;

/**
 * A replacement of `installation.ts`. The bundle may be outside the clone, so
 * it cannot locate the clone from its own URL.
 */
const FIXED_INSTALLATION = `export const INSTALLATION = ${
  JSON.stringify(INSTALLATION)
};
  export const IS_PACKAGE = false;`;

/** Lets the CommonJS packages in a bundle load built-in modules. */
const DEFINE_REQUIRE =
  `import { createRequire as createBundleRequire } from "node:module";
  const require = createBundleRequire(import.meta.url);`;

/** @param timeout the time limit of each step, in ms */
export const checkRecipe = (timeout: number = TIMEOUT): Recipe =>
  recipeOf(CHECK_BUNDLE, timeout, {
    platform: "browser",
    external: ["node:*"],
    minify: true,
  });

/** @param timeout the time limit of each step, in ms */
export const simulationRecipe = (timeout: number = TIMEOUT): Recipe =>
  recipeOf(SIMULATION_BUNDLE, timeout, {
    platform: "node",
    // A node's stack traces include the library's frames, so they need a map.
    sourcemap: "linked",
    banner: { js: DEFINE_REQUIRE },
    // The compiler is larger than all other code together, and is rarely needed.
    external: ["typescript"],
  }, [`${import.meta.dirname}/simulation/seed_worker.ts`]);

/** Builds the bundle of a command, like {@linkcode cachedBundle}. */
export async function buildCommandBundle(
  key: BundleKey,
  folders: readonly string[],
): Promise<Manifest | undefined> {
  if (key === CHECK_BUNDLE) return cachedBundle(checkRecipe(), folders);
  // Most runs end with a report, and another core is idle now. A failure is
  // reported when the report's code is needed, because it is then built again.
  let report: Promise<unknown> | undefined;
  const recipe = simulationRecipe();
  const configure: Recipe["configure"] = (folder) => {
    report ??= Promise.allSettled([bundleInBackground("report")]);
    return recipe.configure(folder);
  };
  const manifest = cachedBundle({ ...recipe, configure }, folders);
  await report;
  return manifest;
}

function recipeOf(
  key: BundleKey,
  timeout: number,
  options: BuildOptions,
  otherEntries: readonly string[] = [],
): Recipe {
  return {
    ...key,
    root: INSTALLATION,
    settings: [
      `${INSTALLATION}deno.lock`,
      `${INSTALLATION}workbench/bundles/esbuild.ts`,
      fileURLToPath(import.meta.url),
    ],
    isOptional: true,
    timeout,
    configure(folder) {
      Deno.writeTextFileSync(`${folder}/installation.js`, FIXED_INSTALLATION);
      return LOCK_FLAGS;
    },
    write(folder, graph) {
      // The entry points must share no file. V8 caches a file's code for one
      // set of its flags, so the worker and the command would evict each other.
      const builds = [key.entry, ...otherEntries].map((entry) => ({
        ...options,
        entryPoints: [entry],
        splitting: true,
        alias: { "@glomers/bundles/installation": "./installation.js" },
      }));
      runEsbuild(graph, folder, builds, timeout);
      return `${folder}/${basename(key.entry, ".ts")}.js`;
    },
  };
}
