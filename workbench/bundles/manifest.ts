/**
 * Finds a cached bundle, and detects any change to its sources or its files.
 * `check` loads this module at every start, so it imports no `node:` module.
 *
 * @module
 */

/** The stamp of each file, by absolute path. */
export type Stamps = Readonly<Record<string, string>>;

/** The outcome of an attempt to build a bundle. */
export interface Manifest {
  /** The version of Deno that made the attempt. */
  readonly deno: string;
  /** The time of the attempt, in ms since the epoch. */
  readonly time: number;
  /** The files that the attempt read. */
  readonly inputs: Stamps;
  /** The files that the attempt produced. */
  readonly outputs: Stamps;
  /** The path of the bundle's main file, or undefined if the attempt failed. */
  readonly script?: string;
  /** The reason why the attempt failed. */
  readonly failure?: string;
}

/** The identity of a bundle in the cache. */
export interface BundleKey {
  readonly name: string;
  /** The absolute path of the entry point. */
  readonly entry: string;
  /** The time for which a failed attempt is remembered, in ms. @default 0 */
  readonly retryDelay?: number;
}

/**
 * Returns the folders that may hold the bundles of a clone, in order of
 * preference.
 *
 * @param root the clone's folder, with a trailing slash
 */
export function cacheFolders(root: string): string[] {
  const home = Deno.env.get("HOME");
  const user = [Deno.env.get("XDG_CACHE_HOME"), home && `${home}/.cache`]
    .find((folder) => folder?.startsWith("/"));
  return [
    `${root}.deno/bundles`,
    ...user ? [`${user}/glomers/bundles/${hashOf(root)}`] : [],
  ];
}

/** Hashes a path. If two clones collide, they only rebuild more often. */
const hashOf = (path: string): string =>
  [...path].reduce((hash, c) => (hash * 31 + c.charCodeAt(0)) >>> 0, 0)
    .toString(16);

/**
 * Returns a text that changes when a file is edited, replaced, created or
 * deleted. It includes the status change time, which tools that preserve
 * timestamps cannot restore.
 */
export function stampOf(path: string): string {
  try {
    const { ino, size, mtime, ctime } = Deno.statSync(path);
    return `${ino} ${size} ${mtime?.getTime()} ${ctime?.getTime()}`;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return "missing";
    throw error;
  }
}

/** Checks whether files still have their stamps. */
export const areUnchanged = (stamps: Stamps): boolean =>
  Object.keys(stamps).every((file) => stampOf(file) === stamps[file]);

/** Returns the path of a bundle's manifest. */
export const manifestPath = ({ name }: BundleKey, folder: string): string =>
  `${folder}/${name}.json`;

/** Returns the first manifest that is neither outdated nor damaged. */
export function findBundle(
  key: BundleKey,
  folders: readonly string[],
): Manifest | undefined {
  for (const folder of folders) {
    try {
      const text = Deno.readTextFileSync(manifestPath(key, folder));
      const manifest: Manifest = JSON.parse(text);
      if (isCurrent(manifest, key)) return manifest;
    } catch {
      // The manifest is missing or damaged, or a source is unreadable.
    }
  }
  return undefined;
}

function isCurrent(manifest: Manifest, key: BundleKey): boolean {
  const { deno, time, inputs, outputs, script } = manifest;
  const isUsable = script === undefined
    ? Math.abs(Date.now() - time) < (key.retryDelay ?? 0)
    : script in outputs;
  // A copy of a clone must not rely on the sources of the original.
  return isUsable && deno === Deno.version.deno && key.entry in inputs &&
    areUnchanged(outputs) && areUnchanged(inputs);
}
