/**
 * Queries of the file system for the modules that `check` loads at start-up.
 * They avoid `node:fs`, which takes longer to load than Deno takes to start.
 *
 * @module
 */

/** Returns the code of a system error, such as "ENOENT". */
export const errorCodeOf = (error: unknown): unknown =>
  error instanceof Error && "code" in error ? error.code : undefined;

/**
 * Describes the file or folder to which a path leads, if there is one.
 *
 * @throws {Error} if the path is not accessible
 */
export function statIfExists(
  path: string,
): Pick<Deno.FileInfo, "isFile" | "isDirectory" | "size"> | undefined {
  try {
    return Deno.statSync(path);
  } catch (error) {
    const code = errorCodeOf(error);
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}

/** Checks whether a path leads to an accessible file or folder. */
export function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false; // missing or inaccessible
  }
}
