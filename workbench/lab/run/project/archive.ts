/**
 * Packs files into a ZIP archive. This module is bundled separately, so that
 * the first screen does not load the archive library.
 *
 * @module
 */
import { strToU8, type Zippable, zipSync } from "fflate";
import { projectFileMode } from "@glomers/exercises";

/** The text of each file, keyed by the file's relative path. */
export type ArchiveFiles = Readonly<Record<string, string>>;

/** ZIP's code for Unix, whose modes are the upper 16 bits of the attributes. */
const UNIX = 3;
/** The file type in the mode of a regular file. */
const REGULAR_FILE = 0o100000;

/** Returns an archive of one folder, in which the programs are executable. */
export function archive(folder: string, files: ArchiveFiles): Blob {
  const entries: Zippable = {};
  for (const [name, text] of Object.entries(files)) {
    const attrs = (REGULAR_FILE | projectFileMode(text)) << 16;
    entries[`${folder}/${name}`] = [strToU8(text), { os: UNIX, attrs }];
  }
  return new Blob([zipSync(entries)]);
}
