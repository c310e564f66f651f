/**
 * Replaces the files of a project, which other programs may be reading.
 *
 * @module
 */
import { renameSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";

/**
 * Writes a file so that a reader, or a crash, finds either the old text or the
 * new one.
 */
export function writeAtomically(
  path: string,
  text: string,
  mode?: number,
): void {
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode, flag: "wx", flush: true });
    replaceFile(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** How often, and after how many ms, a file that is in use is replaced again. */
const RENAME_TRIES = 20;
const RENAME_DELAY = 50;

/** On Windows, a rename fails while a virus scanner has either file open. */
function replaceFile(from: string, to: string): void {
  for (let tries = 1;; tries++) {
    try {
      return renameSync(from, to);
    } catch (error) {
      const { code = "" } = error as { code?: string };
      const isInUse = ["EPERM", "EACCES", "EBUSY"].includes(code);
      if (!isInUse || tries === RENAME_TRIES) throw error;
      Atomics.wait(
        new Int32Array(new SharedArrayBuffer(4)),
        0,
        0,
        RENAME_DELAY,
      );
    }
  }
}
