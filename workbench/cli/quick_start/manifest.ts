/**
 * Records the sources of a cached bundle, and detects any change to them.
 *
 * @module
 */

/** The outcome of an attempt to build a bundle. */
export interface Manifest {
  /** The version of Deno that made the attempt. */
  readonly deno: string;
  /** The time of the attempt, in ms since the epoch. */
  readonly time: number;
  /** The stamp of each source file, by absolute path. */
  readonly stamps: Readonly<Record<string, string>>;
  /** The name of the bundle's folder, or undefined if the attempt failed. */
  readonly bundle?: string;
  /** The reason why the attempt failed. */
  readonly failure?: string;
}

/**
 * The time after which a failed build is tried again, in ms. The usual cause of
 * a failure is that the bundler cannot be downloaded.
 */
export const RETRY_DELAY = 60 * 60 * 1000;

/**
 * Returns a text that changes when a file is edited or replaced. It includes
 * the status change time, which tools that preserve timestamps cannot restore.
 */
export function stampOf(path: string): string {
  const { ino, size, mtime, ctime } = Deno.statSync(path);
  return `${ino} ${size} ${mtime?.getTime()} ${ctime?.getTime()}`;
}

/** Returns a manifest, unless it is missing, damaged or outdated. */
export function readCurrentManifest(
  path: string,
  now: number = Date.now(),
): Manifest | undefined {
  try {
    const manifest: Manifest = JSON.parse(Deno.readTextFileSync(path));
    const { deno, time, stamps, bundle } = manifest;
    const isCurrent = deno === Deno.version.deno &&
      (bundle !== undefined || now - time < RETRY_DELAY) &&
      Object.keys(stamps).every((file) => stampOf(file) === stamps[file]);
    return isCurrent ? manifest : undefined;
  } catch {
    return undefined; // The manifest or a source is unreadable.
  }
}
