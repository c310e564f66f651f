/**
 * Reserves disk space for reports, whose paths are printed before they are
 * written.
 *
 * @module
 */
import { statIfExists } from "@glomers/common/files";
import { REVEALED_LOGS, VARIABLES } from "./stored_formats.ts";

const MEBIBYTE = 1 << 20;

/** An upper bound on the size of a report's code and styles. */
const PAGE_SIZE = MEBIBYTE;

/** The most space to reserve for data, which is sampled in a long run. */
const MAX_DATA_SIZE = 64 * MEBIBYTE;

/** A low estimate of the factor by which a report compresses its data. */
const COMPRESSION = 3;

const DATA_FILES = [
  "history.jsonl",
  "journal.jsonl",
  "results.json",
  REVEALED_LOGS,
  VARIABLES,
];

/** Returns a generous estimate of the size of a run's report, in bytes. */
function estimateReportSize(folder: string): number {
  const stored = DATA_FILES
    .map((name) => statIfExists(`${folder}/${name}`)?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);
  return PAGE_SIZE + Math.min(stored / COMPRESSION, MAX_DATA_SIZE);
}

/**
 * Space on the store's disk. It is held by a file that is open but deleted, so
 * the system frees it however the process ends.
 */
export class ReportSpace {
  #file: Deno.FsFile | undefined;

  /**
   * Reserves additional space for the report of one run.
   *
   * @throws {Error} if the disk is full or the folder is not writable
   */
  reserve(folder: string): void {
    if (this.#file === undefined) {
      const path = `${folder}/.reserved`;
      this.#file = Deno.openSync(path, { write: true, create: true });
      Deno.removeSync(path);
    }
    const filler = new Uint8Array(1 << 16);
    let remaining = estimateReportSize(folder);
    while (remaining > 0) remaining -= this.#file.writeSync(filler);
  }

  /** Frees all reserved space. */
  release(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
