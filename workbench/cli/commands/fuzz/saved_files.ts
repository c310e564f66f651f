/**
 * Reads and writes the saved failures in the user's repository.
 *
 * @module
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join, parse } from "pathe";
import { UsageError } from "@glomers/flags";
import { messageOf } from "@glomers/maelstrom/basics";
import {
  formatSavedFailure,
  parseSavedFailure,
  type SavedFailure,
} from "@glomers/search/fuzz";
import { warn } from "@glomers/terminal";
import { FAILURES_ROOT, type FuzzOptions } from "./options.ts";

/** A saved failure and the path of its file. */
export interface SavedFile {
  readonly file: string;
  readonly saved: SavedFailure;
}

const folderOf = ({ failuresDir, space }: FuzzOptions): string =>
  failuresDir ?? join(FAILURES_ROOT, parse(space.base.workload).name);

/**
 * Reads the failures that a search tries first, in the order of their names.
 *
 * @throws {UsageError} if a file is unreadable or damaged
 */
export function readSavedFiles(options: FuzzOptions): SavedFile[] {
  const folder = folderOf(options);
  const mayBeMissing = options.failuresDir === undefined || options.saveFailure;
  if (options.skipSaved || mayBeMissing && !existsSync(folder)) return [];
  try {
    return readdirSync(folder).filter((name) => /^[^.].*\.json$/.test(name))
      .toSorted().map((name) => {
        const file = join(folder, name);
        return {
          file,
          saved: parseSavedFailure(readFileSync(file, "utf8"), file),
        };
      });
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(
      `Cannot read the saved failures in ${folder}: ${
        messageOf(error)
      }. Check --failures-dir, or pass --skip-saved.`,
    );
  }
}

/**
 * Writes a failure and returns its path. If that is impossible, it only warns,
 * because the failure must still be reported.
 *
 * @param kind the main anomaly, with which the file's name begins
 */
export function writeSavedFile(
  options: FuzzOptions,
  kind: string,
  saved: SavedFailure,
): string | undefined {
  const text = formatSavedFailure(saved);
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 8);
  const folder = folderOf(options);
  const file = join(folder, `${kind.replaceAll(/\W+/g, "-")}-${hash}.json`);
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, text);
    return file;
  } catch (error) {
    warn(
      `The failure could not be saved: ${
        messageOf(error)
      }. Choose another folder with --failures-dir.`,
    );
    return undefined;
  }
}
