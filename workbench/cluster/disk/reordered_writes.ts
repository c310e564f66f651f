/**
 * Chooses the changes to a file that survive a power failure, if the file
 * system writes sectors in any order.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { type ByteRange } from "./data_loss.ts";
import { type Rules, SECTOR } from "./file_systems.ts";

/** The probabilities of losing a sector, of which each file draws one. */
const LOSS_RATES = [0.1, 0.5, 0.5];
/** The share of power failures in which later changes overtake a single one. */
const OVERTAKING_SHARE = 2 / 3;

/** A write or a resize that no sync of the whole file has covered. */
export interface PendingChange {
  readonly at: number;
  /** The bytes that were written, or undefined for a resize. */
  readonly bytes: Uint8Array | undefined;
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** The ranges of the file that were synced after this change. */
  readonly synced: readonly ByteRange[];
}

/** The effect of a power failure on the unsynced changes to a file. */
export interface Tear {
  /** The ranges whose writes were lost. */
  readonly lost: readonly ByteRange[];
  /** The size after each truncation that survived. */
  readonly truncations: readonly number[];
  /** The ranges by which the file grew without receiving the appended bytes. */
  readonly unwritten?: readonly ByteRange[];
}

/** The content of a file on the disk itself. */
interface DurableFile {
  put(at: number, bytes: Uint8Array): void;
  resize(size: number): void;
  size(): number;
}

/** Splits a range at the boundaries of sectors. */
function* piecesOf(start: number, end: number): Generator<ByteRange> {
  while (start < end) {
    const next = Math.min(end, start - start % SECTOR + SECTOR);
    yield [start, next];
    start = next;
  }
}

/** Returns the parts of ranges that lie within a file of a given size. */
const clipped = (ranges: readonly ByteRange[], size: number): ByteRange[] =>
  ranges.map(([start, end]): ByteRange => [start, Math.min(end, size)])
    .filter(([start, end]) => start < end);

/** Returns a function that decides whether a piece of a change is lost. */
function drawLosses(
  changes: readonly PendingChange[],
  random: Random,
): (change: PendingChange) => boolean {
  // This pattern is the likeliest to expose a missing sync between two writes.
  if (changes.length > 1 && random.chance(OVERTAKING_SHARE)) {
    const overtaken = random.pick(changes.slice(0, -1));
    return (change) => change === overtaken;
  }
  const rate = random.pick(LOSS_RATES);
  return () => random.chance(rate);
}

/**
 * Applies a random part of some changes to the synced state of their file. Each
 * sector keeps a prefix of the writes to it.
 */
export function applySurvivors(
  changes: readonly PendingChange[],
  file: DurableFile,
  { ordersAppends }: Rules,
  random: Random,
): Tear {
  const isLost = drawLosses(changes, random);
  const lost: ByteRange[] = [];
  const truncations: number[] = [];
  let unwritten: ByteRange[] = [];
  const staleSectors = new Set<number>();
  /** The offset beyond which writes depend on a lost change of the size. */
  let limit = Infinity;
  for (const change of changes) {
    const { at, bytes, sizeBefore, sizeAfter, synced } = change;
    if (bytes === undefined) {
      const survives = synced.length > 0 ||
        limit === Infinity && !isLost(change);
      if (survives && sizeAfter < Math.min(sizeBefore, file.size())) {
        truncations.push(sizeAfter);
      }
      if (survives) {
        file.resize(sizeAfter);
        unwritten = clipped(unwritten, sizeAfter);
      } else if (ordersAppends) limit = Math.min(limit, at);
      continue;
    }
    for (const [start, end] of piecesOf(at, at + bytes.length)) {
      const sector = start - start % SECTOR;
      const survives = synced.some(([from, to]) =>
        from < sector + SECTOR && sector < to
      ) ||
        end <= limit && !staleSectors.has(sector) && !isLost(change);
      if (survives) {
        file.put(start, bytes.subarray(start - at, end - at));
        continue;
      }
      staleSectors.add(sector);
      lost.push([start, end]);
      if (end <= sizeBefore) continue;
      if (ordersAppends) limit = Math.min(limit, file.size());
      else {
        unwritten.push([Math.max(start, sizeBefore, file.size()), end]);
        if (random.chance(1 / 2)) file.resize(Math.max(end, file.size()));
      }
    }
  }
  return { lost, truncations, unwritten: clipped(unwritten, file.size()) };
}
