/**
 * Distinguishes the traces of a crash in a log from damage to synced records.
 *
 * @module
 */
import {
  decodeRecords,
  isCutShort,
  type LogFile,
  type SyncMark,
} from "./disk_log_format.ts";

/** The smallest unit that a disk writes, in bytes. */
const SECTOR = 512;

/** The usable part of a log's body. */
interface Recovery {
  /** The records before the first invalid or incomplete line. */
  readonly records: unknown[];
  /** The offset in the body at which those records end. */
  readonly end: number;
  /**
   * The synced records that were lost.
   *
   * - `none`: any bytes after `end` were never reported as durable.
   * - `uncertain`: the file does not show whether those bytes were synced.
   * - `end`: the last synced records are lost.
   * - `middle`: intact, synced records follow the lost ones.
   */
  readonly loss: "none" | "uncertain" | "end" | "middle";
}

/** Reads a body. `mark` is undefined if the sync mark is missing or damaged. */
export function recover(
  log: LogFile,
  mark: SyncMark | undefined,
): Recovery {
  const { header, body, bodyStart } = log;
  const lines = decodeRecords(body, header);
  const firstInvalid = lines.findIndex(({ value }) => value === undefined);
  const intact = firstInvalid < 0 ? lines : lines.slice(0, firstInvalid);
  const rest = lines.slice(intact.length);
  const records = intact.map(({ value }) => value);
  const end = intact.at(-1)?.end ?? 0;

  const synced = syncedSize(log, mark);
  if (end >= synced) return { records, end, loss: "none" };
  const isFormat1 = header.generation === 0 && mark === undefined;
  if (
    isFormat1 && mayBeTorn(body.subarray(end, rest[0]?.end), bodyStart + end)
  ) {
    return { records, end, loss: "uncertain" };
  }
  const hasGap = rest.some((line) =>
    line.value !== undefined && line.end <= synced
  );
  return { records, end, loss: hasGap ? "middle" : "end" };
}

/**
 * Checks whether a power failure could explain an invalid line of format 1,
 * which does not record its syncs. Such a line is incomplete, or has zeros from
 * its own start or that of a sector to the end of the sector.
 */
function mayBeTorn(line: Uint8Array, offsetInFile: number): boolean {
  const zero = line.indexOf(0);
  if (zero < 0) return isCutShort(line);
  const inSector = (offsetInFile + zero) % SECTOR;
  return (zero === 0 || inSector === 0) &&
    line.subarray(zero, zero + SECTOR - inSector).every((byte) => byte === 0);
}

/** Returns how many bytes of a body may have been reported as durable. */
function syncedSize(
  { header, body }: LogFile,
  mark: SyncMark | undefined,
): number {
  if (mark === undefined) return Math.max(header.size, body.length);
  // No sync has completed since the last rewrite.
  if (mark.generation < header.generation) return header.size;
  // A mark of a later generation shows that the log is an outdated copy.
  return mark.generation === header.generation ? mark.size : Infinity;
}
