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
const SHARED_MAPPING = /^(\w+)-(\w+) ...s (\w+) (\S+ \d+) *(.*)$/gm;

/** A range of addresses at which a process has mapped a part of a file. */
export interface SharedMapping {
  readonly start: number;
  readonly end: number;
  /** The offset in the file that corresponds to `start`. */
  readonly offset: number;
  /** The file's device and inode. */
  readonly file: string;
  readonly path: string;
}

export function sharedMappingsOf(tid: number): SharedMapping[] {
  const maps = readFileSync(`/proc/${tid}/maps`, "latin1");
  return [...maps.matchAll(SHARED_MAPPING)].map((
    [, start, end, offset, file, path],
  ) => ({
    start: parseInt(start, 16),
    end: parseInt(end, 16),
    offset: parseInt(offset, 16),
    file,
    path,
  }));
}

/**
 * Returns the location of an address, or undefined if its memory is private.
 */
export function sharedLocationOf(
  tid: number,
  address: number,
): SharedLocation | undefined {
  for (const { start, end, offset, file, path } of sharedMappingsOf(tid)) {
    if (address < start || address >= end) continue;
    return {
      key: `${file} ${offset + address - start}`,
      isNamed: !path.endsWith("(deleted)"),
    };
  }
  return undefined;
}
