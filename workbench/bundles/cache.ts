/**
 * Stores bundles in the first cache folder that is writable.
 *
 * Each build gets a new subfolder, which never changes afterward. Renaming the
 * manifest publishes it, so a reader needs no lock and never sees half a build.
 *
 * @module
 */
import { build, type Recipe } from "./build.ts";
import { findBundle, type Manifest, manifestPath } from "./manifest.ts";

/**
 * The number of outdated builds to keep. A check that is still running loads
 * the code for its report from the build with which it started.
 */
export const OLD_BUILDS = 3;

/**
 * Returns the manifest of a bundle, and builds the bundle unless it is cached.
 * Returns undefined if a build is needed but no folder is writable, or if
 * another process is building an optional bundle.
 */
export function cachedBundle(
  recipe: Recipe,
  folders: readonly string[],
): Manifest | undefined {
  const found = findBundle(recipe, folders);
  if (found !== undefined) return found;
  for (const folder of folders) {
    try {
      return buildIn(folder, recipe);
    } catch (error) {
      // An error of the file system only rules out this folder.
      if (!isSystemError(error)) throw error;
    }
  }
  return undefined;
}

/** Deno gives some errors, such as EFBIG, neither a class nor a code. */
const isSystemError = (error: unknown): boolean =>
  error instanceof Error &&
  ("code" in error || /\(os error \d+\)/.test(error.message));

function buildIn(folder: string, recipe: Recipe): Manifest | undefined {
  const path = manifestPath(recipe, folder);
  Deno.mkdirSync(folder, { recursive: true });
  using lock = Deno.openSync(`${path}.lock`, { create: true, write: true });
  if (!recipe.isOptional) lock.lockSync(true);
  else if (!lock.tryLockSync(true)) return undefined;
  const found = findBundle(recipe, [folder]);
  if (found !== undefined) return found;
  deleteOldBuilds(folder, recipe.name);
  const output = `${
    Deno.realPathSync(folder)
  }/${recipe.name}-${Date.now()}-${Deno.pid}`;
  Deno.mkdirSync(output);
  let manifest: Manifest | undefined;
  try {
    manifest = build(recipe, output);
  } finally {
    if (manifest?.script === undefined) {
      Deno.removeSync(output, { recursive: true });
    }
  }
  Deno.writeTextFileSync(`${path}.new`, JSON.stringify(manifest));
  Deno.renameSync(`${path}.new`, path);
  return manifest;
}

function deleteOldBuilds(folder: string, bundle: string): void {
  const builds = Array.from(Deno.readDirSync(folder), ({ name }) => name)
    .filter((name) => name.startsWith(`${bundle}-`))
    .toSorted();
  for (const name of builds.slice(0, -OLD_BUILDS)) {
    Deno.removeSync(`${folder}/${name}`, { recursive: true });
  }
}
