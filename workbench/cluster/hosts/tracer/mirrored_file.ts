/**
 * A simulated file that follows the content of a real file.
 *
 * @module
 */
import { Buffer } from "node:buffer";
import { SECTOR } from "../../disk/file_systems.ts";
import { SimulatedFile } from "../../disk/simulated_file.ts";
import { readRange } from "./linux/files.ts";

/** The size of the largest file whose content is mirrored, in bytes. */
export const MAX_FILE_SIZE = 2 ** 30;
/** The size up to which a sync looks for unannounced changes, in bytes. */
const MAX_COMPARED_SIZE = 2 ** 17;
/** The number of bytes that are compared at once. */
const CHUNK = 128 * SECTOR;

/** A real file, as it is at the moment. */
export interface RealFile {
  readonly path: string;
  readonly size: number;
}

export class MirroredFile extends SimulatedFile {
  protected override readonly sector = SECTOR;
  /** Whether the node may change the file through a memory mapping. */
  isMapped = false;
  /** Whether the file has exceeded the maximum size, which ends mirroring. */
  isTooLarge = false;
  /** Whether a sync may have covered changes that this copy lacks. */
  mayLackSyncedChanges = false;

  /** Records the changes that no call has announced, unless that is costly. */
  compareBeforeSync(real: RealFile): void {
    if (real.size <= MAX_COMPARED_SIZE || real.size !== this.length) {
      this.copyDifferences(real);
    } else this.mayLackSyncedChanges = true;
  }

  /** Records the size of the real file. */
  copySize({ size }: RealFile): void {
    if (this.#fits(size)) this.resize(size);
  }

  /** Records a write to a range of the real file. */
  copyWrite({ path, size }: RealFile, start: number, end: number): void {
    if (this.#fits(size)) this.write(start, readRange(path, start, end));
  }

  /**
   * Records how a range of the real file differs from this file, as writes in
   * ascending order. Returns whether there was a difference.
   */
  copyDifferences(real: RealFile, start = 0, end: number = real.size): boolean {
    const { steps } = this;
    this.copySize(real);
    end = Math.min(end, real.size);
    if (this.isTooLarge || start >= end) return this.steps > steps;
    const bytes = readRange(real.path, start, end);
    const known = this.bytes.subarray(start, end);
    for (const [from, to] of differences(known, bytes)) {
      this.write(start + from, bytes.subarray(from, to));
    }
    return this.steps > steps;
  }

  equals({ path, size }: RealFile): boolean {
    return size === this.length &&
      Buffer.compare(this.bytes, readRange(path, 0, size)) === 0;
  }

  #fits(size: number): boolean {
    this.isTooLarge ||= size > MAX_FILE_SIZE;
    return !this.isTooLarge;
  }
}

/**
 * Returns the ranges in which two arrays differ. Differences that are less than
 * a sector apart share a range, so that a power failure cannot split a sector.
 */
function differences(a: Uint8Array, b: Uint8Array): [number, number][] {
  const ranges: [number, number][] = [];
  for (let start = 0; start < b.length; start += CHUNK) {
    const end = Math.min(start + CHUNK, b.length);
    if (Buffer.compare(a.subarray(start, end), b.subarray(start, end)) === 0) {
      continue;
    }
    for (let at = start; at < end; at++) {
      if (a[at] === b[at]) continue;
      const last = ranges.at(-1);
      if (last !== undefined && at - last[1] < SECTOR) last[1] = at + 1;
      else ranges.push([at, at + 1]);
    }
  }
  return ranges;
}
