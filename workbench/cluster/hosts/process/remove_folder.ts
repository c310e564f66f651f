/**
 * Deletes a folder that a process has just stopped using.
 *
 * @module
 */
import { rmSync } from "node:fs";
import { errorCodeOf } from "@glomers/common/files";

/**
 * The errors while a process that is ending still writes to the folder, or on
 * Windows, still has a file of it open.
 */
const IN_USE: readonly unknown[] = ["EBUSY", "EPERM", "ENOTEMPTY"];
const RETRY_DELAY = 20;

// A simulation replaces this global later.
const { wait } = Atomics;

/**
 * Deletes a folder if it exists, and waits while it is in use.
 *
 * @param patience the longest wait, in ms
 * @throws {Error} if it is still in use after that time
 */
export function removeFolder(
  path: string,
  patience: number = 10_000,
  remove: typeof rmSync = rmSync,
): void {
  for (let waited = 0;; waited += RETRY_DELAY) {
    try {
      return remove(path, { recursive: true, force: true });
    } catch (error) {
      if (waited >= patience || !IN_USE.includes(errorCodeOf(error))) {
        throw error;
      }
      wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_DELAY);
    }
  }
}
