/**
 * Finds the reads of a counter that no choice of the concurrent adds explains.
 *
 * @module
 */
import { compare } from "@glomers/common";
import { PossibleSums } from "../../history/util/sums.ts";
import { type Add, type Read } from "./counter_operations.ts";

/** The most adds that may overlap a read whose sum is tested, unless it is final. */
const MAX_OPEN_ADDS = 8;

/**
 * Returns the reads that differ from every sum of the earlier adds and some of
 * the adds that were in progress or indeterminate.
 *
 * @param adds the adds in the order of their invocations
 */
export function impossibleSums(
  adds: readonly Add[],
  reads: readonly Read[],
  initial: bigint,
): Read[] {
  const byEnd = adds.toSorted((a, b) => compare(a.end, b.end));
  /** The adds that had begun when the current read began, and had not ended. */
  const open = new Set<Add>();
  let [begun, ended, certain] = [0, 0, initial];
  /** The latest sums, which all final reads share. */
  let last: { id: string; sums: PossibleSums } | undefined;
  return reads.toSorted((a, b) => a.begin - b.begin).filter((read) => {
    while (adds[begun]?.begin < read.begin) open.add(adds[begun++]);
    for (; byEnd[ended]?.end < read.begin; ended++) {
      open.delete(byEnd[ended]);
      certain += byEnd[ended].delta;
    }
    const limit = read.op.final === true ? Infinity : MAX_OPEN_ADDS;
    const isExtreme = read.value === read.least || read.value === read.most;
    if (isExtreme || open.size > limit) return false;
    const deltas = [...open].map(({ delta }) => delta);
    for (let next = begun; adds[next]?.begin < read.end; next++) {
      if (deltas.push(adds[next].delta) > limit) return false;
    }
    if (deltas.length <= MAX_OPEN_ADDS) {
      return !isSubsetSum(read.value - certain, deltas);
    }
    const id = `${ended} ${deltas.length}`;
    if (last?.id !== id) last = { id, sums: new PossibleSums(certain, deltas) };
    return last.sums.has(read.value) === false;
  });
}

/** Tries every subset, which is faster than computing all sums of a few adds. */
const isSubsetSum = (
  sum: bigint,
  deltas: readonly bigint[],
  next = 0,
): boolean =>
  sum === 0n || next < deltas.length &&
    (isSubsetSum(sum - deltas[next], deltas, next + 1) ||
      isSubsetSum(sum, deltas, next + 1));
