/**
 * Programs in a folder, as they are now: the lab asks every second.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";

/** Folders of others' code, and what tools keep: none is a user's program. */
const NOT_OWN = /^(?:\.|node_modules$)/;

/** A folder that holds more has data. */
const MAX_ENTRIES = 1000;

/** A longer file is no program that somebody writes, in bytes. */
const MAX_SIZE = 1 << 20;

/** TypeScript and JavaScript in a folder and those below; none if it is not there. */
export function programsIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  const entries = readdirSync(folder, { withFileTypes: true });
  if (entries.length > MAX_ENTRIES) return [];
  return entries.flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (NOT_OWN.test(entry.name)) return [];
    if (entry.isDirectory()) return programsIn(path);
    return entry.isFile() && /\.[jt]s$/.test(path) &&
        statSync(path).size <= MAX_SIZE
      ? [path]
      : [];
  });
}

/** Reads files again only after they have changed. */
export class ReadFiles {
  readonly #known = new Map<string, { mark: string; text: string }>();

  read(path: string): string {
    const { mtimeMs, size } = statSync(path);
    const mark = `${mtimeMs}/${size}`;
    const known = this.#known.get(path);
    if (known?.mark === mark) return known.text;
    const text = readFileSync(path, "utf8");
    this.#known.set(path, { mark, text });
    return text;
  }
}
