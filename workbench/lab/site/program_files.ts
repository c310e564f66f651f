/**
 * Finds and reads the programs in a folder. The lab's page polls the server for
 * changed programs every second, so these operations must be cheap.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";

/**
 * Hidden entries and dependency folders, which do not contain the user's
 * programs.
 */
const IGNORED = /^(?:\.|node_modules$)/;

/**
 * The maximum number of entries in a folder that is searched for programs.
 * Larger folders are assumed to contain data and are skipped.
 */
const MAX_ENTRIES = 1000;

/**
 * The maximum size of a program, in bytes. Larger files are assumed to be
 * generated and are skipped.
 */
const MAX_SIZE = 1 << 20;

/**
 * Lists the TypeScript and JavaScript files under a folder, which need not
 * exist.
 */
export function programsIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  const entries = readdirSync(folder, { withFileTypes: true });
  if (entries.length > MAX_ENTRIES) return [];
  return entries.flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (IGNORED.test(entry.name)) return [];
    if (entry.isDirectory()) return programsIn(path);
    return entry.isFile() && /\.[jt]s$/.test(path) &&
        statSync(path).size <= MAX_SIZE
      ? [path]
      : [];
  });
}

/**
 * A cache that rereads a file only when it is edited or replaced.
 */
export class ReadFiles {
  readonly #cache = new Map<string, { mark: string; text: string }>();

  read(path: string): string {
    const { ino, size, mtimeMs, ctimeMs } = statSync(path);
    const mark = `${ino}/${size}/${mtimeMs}/${ctimeMs}`;
    const known = this.#cache.get(path);
    if (known?.mark === mark) return known.text;
    const text = readFileSync(path, "utf8");
    this.#cache.set(path, { mark, text });
    return text;
  }
}
