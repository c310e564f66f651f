/**
 * The record of what a run has done to a disk.
 *
 * @module
 */

/**
 * A fault after which a correct node may be unable to continue. The loss of
 * unsynced data is no such fault, because every node must recover from it.
 *
 * - `damaged`: a kill corrupted a file.
 * - `full`: a write failed for lack of space.
 */
export type DiskFault = "damaged" | "full";

/** A disk into which a run can inject faults. */
export interface FaultyDisk {
  /** The latest fault since the disk was created or wiped. */
  readonly fault: DiskFault | undefined;
}
