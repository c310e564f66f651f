/**
 * Describes what a power failure discarded from a simulated disk.
 *
 * @module
 */
import { counted } from "@glomers/common";

/** The bytes of a file from `start` up to, but not including, `end`. */
export type ByteRange = readonly [start: number, end: number];

/** The unsynced changes to a file's content that a power failure reverted. */
export interface LostContent {
  /** The bytes whose writes were lost, in ascending order. */
  readonly ranges: readonly ByteRange[];
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** The smallest size to which a surviving, unsynced truncation cut the file. */
  readonly truncatedTo?: number;
  /** Whether the file has random bytes in place of some appended ones. */
  readonly hasGarbage?: true;
}

/**
 * The effect of a power failure on one path.
 *
 * - `content`: the file lost writes or a change of its size.
 * - `creation`: the path no longer exists.
 * - `replacement`: the path names the file that it named earlier.
 * - `removal`: the path exists again.
 */
export type DataLoss =
  & { readonly path: string }
  & (
    | { readonly lost: "content" } & LostContent
    | {
      readonly lost: "creation" | "replacement";
      /** The size of the file that the path named, unless it was a folder. */
      readonly size?: number;
    }
    | { readonly lost: "removal" }
  );

/** A power failure that discarded data of one node. */
export interface PowerLoss {
  readonly node: string;
  /** The time of the power failure, in ms. */
  readonly at: number;
  readonly losses: readonly DataLoss[];
}

/** The maximum number of ranges to list for one file. */
const MAX_RANGES = 4;

/** Sorts ranges, and joins those that overlap or touch. */
export function mergeRanges(ranges: readonly ByteRange[]): ByteRange[] {
  const merged: [number, number][] = [];
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last === undefined || last[1] < start) merged.push([start, end]);
    else last[1] = Math.max(last[1], end);
  }
  return merged;
}

function describeRanges(ranges: readonly ByteRange[]): string {
  const listed = ranges.slice(0, MAX_RANGES)
    .map(([start, end]) => end - start > 1 ? `${start}-${end - 1}` : start);
  const isOneByte = ranges.length === 1 && ranges[0][1] - ranges[0][0] === 1;
  const omitted = ranges.length - listed.length;
  return `${isOneByte ? "byte" : "bytes"} ${listed.join(", ")}` +
    (omitted > 0 ? ` and ${counted(omitted, "more range")}` : "");
}

/** Returns a noun phrase for a loss, such as `bytes 8-15 of data/n0/log`. */
export function describeLoss(loss: DataLoss): string {
  const { path } = loss;
  if (loss.lost === "removal") return `the removal of the name ${path}`;
  if (loss.lost === "content") {
    const { ranges, sizeBefore, sizeAfter, truncatedTo } = loss;
    const garbage = loss.hasGarbage ? " (leaving garbage)" : "";
    const lost = ranges.length > 0
      ? `${describeRanges(ranges)} of ${path}${garbage}`
      : `the resizing of ${path} from ${sizeAfter} to ${sizeBefore} bytes`;
    if (truncatedTo === undefined) return lost;
    const size = counted(truncatedTo, "byte");
    return `${lost}, although the file's truncation to ${size} survived`;
  }
  if (loss.size === undefined) return `the folder entry of ${path}/`;
  const entry = `the folder entry of ${path} (${counted(loss.size, "byte")})`;
  return loss.lost === "creation"
    ? entry
    : `${entry}, so that name refers to an earlier file again`;
}
