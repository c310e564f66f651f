/**
 * Identifies memory that processes share, which may have a different address in
 * each of them.
 *
 * @module
 */
import { readFileSync } from "node:fs";

export interface SharedLocation {
  /** A string that is equal for the same byte in every process. */
  readonly key: string;
  /** Whether the memory has a name, under which any process could map it. */
  readonly isNamed: boolean;
}

/** Matches a shared mapping: its range, its offset, its file and its path. */
const SHARED_MAPPING = /^(\w+)-(\w+) ...s (\w+) (\S+ \d+)(.*)$/gm;

/**
 * Returns the location of an address, or undefined if its memory is private.
 */
export function sharedLocationOf(
  tid: number,
  address: number,
): SharedLocation | undefined {
  const maps = readFileSync(`/proc/${tid}/maps`, "latin1");
  for (
    const [, from, to, offset, file, path] of maps.matchAll(SHARED_MAPPING)
  ) {
    const start = parseInt(from, 16);
    if (address < start || address >= parseInt(to, 16)) continue;
    return {
      key: `${file} ${parseInt(offset, 16) + address - start}`,
      isNamed: !path.endsWith("(deleted)"),
    };
  }
  return undefined;
}
