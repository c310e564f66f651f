/**
 * Files that a node finds again after a restart.
 *
 * @module
 */

/**
 * A node's own files. Until the promise of {@linkcode sync} or
 * {@linkcode replace} has resolved, a crash may lose what was written, or a
 * part of it.
 *
 * If a method fails, it throws {@linkcode DiskError}. The node must then end:
 * after a failed write nobody knows what is on the disk (Rebello et al., "Can
 * Applications Recover from fsync Failures?", ATC 2020).
 */
export interface Disk {
  /**
   * Reads a whole file, or returns undefined if it does not exist. The result
   * includes unsynced data, even that of an earlier process, so call
   * {@linkcode sync} before relying on it.
   */
  read(file: string): Promise<Uint8Array | undefined>;
  /** Adds bytes to the end of a file, and creates the file if necessary. */
  append(file: string, bytes: Uint8Array): void;
  /**
   * Resolves when the file's name and current content will survive a power
   * failure, whichever process wrote them.
   */
  sync(file: string): Promise<void>;
  /**
   * Replaces a file's content. After a crash the file has the old or the new
   * content, and certainly the new one once the promise has resolved. Don't use
   * the file until then.
   */
  replace(file: string, bytes: Uint8Array): Promise<void>;
}

/**
 * A disk or one of its files can't be used. The message says which file, why,
 * and what to do. If a handler, a task or a hook throws this error, the node
 * logs it and ends.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { DiskError } from "glomers";
 *
 * const error = new DiskError("data/n1/log can't be written: no space left");
 * assert.equal(error.name, "DiskError");
 * ```
 */
export class DiskError extends Error {
  /** Always "DiskError". */
  override readonly name = "DiskError";

  /** Whether a value is a `DiskError`, also of another copy of this library. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === "DiskError";
  }
}
