/**
 * Checks the linearizability of a register to which no value is written twice
 * (Gibbons and Korach, "Testing Shared Memories", 1997).
 *
 * @module
 */
import { type Interval, type Shortcut } from "../model.ts";
import { NOTHING, type RegisterOperation } from "../models/register.ts";
import { LINEARIZABLE, violation } from "../models/verdicts.ts";
import {
  byBegin,
  findInversion,
  type Inversion,
  type TimedOperation,
} from "./inversion.ts";

/** An operation with the value that the register has right after it. */
interface Access extends TimedOperation {
  readonly value: string;
}

/** A value with the operations that wrote it and read it. */
interface Version {
  /** The write or compare-and-set, or undefined for the initial value. */
  readonly update: Access | undefined;
  /** The value that the update expected, if it is a compare-and-set. */
  readonly from: string | undefined;
  readonly reads: Access[];
  /** The version that a compare-and-set derived from this one. */
  next: Version | undefined;
}

/**
 * A write (or the initial value) with the compare-and-sets that build on it and
 * the reads of all their values. No other update can take effect between these
 * operations, so they are consecutive in every linearization.
 */
interface Chain {
  /** The operations, in the order in which they must take effect. */
  readonly accesses: readonly Access[];
  /** The operation that ends first, or undefined for the initial value. */
  readonly firstToEnd: Access | undefined;
  readonly lastToBegin: Access | undefined;
  /** The midpoint of the times of those two operations. */
  readonly midpoint: number;
}

/**
 * Checks a register in O(n log n) time. Chain A must precede chain B if an
 * operation of A ends before an operation of B begins. Unless two chains must
 * each precede the other, sorting the chains by midpoint satisfies all of these
 * constraints.
 *
 * @returns undefined if a value is written twice, if compare-and-sets form a
 * cycle, or if the order that was found does not explain a rejected
 * compare-and-set
 */
export function monitorRegister(
  intervals: readonly Interval<RegisterOperation>[],
  init: string,
): Shortcut | undefined {
  const versions = versionsOf(intervals, init);
  if (versions === undefined) return undefined;
  const impossible = attachReads(intervals, versions) ?? link(versions);
  if (impossible !== undefined) return impossible;

  const chains: Chain[] = [];
  let unchained = 0;
  for (const version of versions.values()) {
    if (!tookEffect(version)) continue;
    unchained += version.reads.length + (version.update ? 1 : 0);
    if (version.from !== undefined) continue;
    const chain = chainFrom(version);
    chains.push(chain);
    unchained -= chain.accesses.length;
  }
  if (unchained > 0) return undefined;
  chains.sort((a, b) => a.midpoint - b.midpoint);
  const order = chains.flatMap(({ accesses }) => accesses);
  const inversion = findInversion(order);
  if (inversion !== undefined) return describeInversion(inversion, chains);
  return explainsRefusals(intervals, order, init) ? LINEARIZABLE : undefined;
}

/** Returns the version of each value, or undefined if a value is repeated. */
function versionsOf(
  intervals: readonly Interval<RegisterOperation>[],
  init: string,
): Map<string, Version> | undefined {
  const versions = new Map<string, Version>([
    [init, { update: undefined, from: undefined, reads: [], next: undefined }],
  ]);
  for (
    const [id, { operation, begin, end = Infinity }] of intervals.entries()
  ) {
    if (operation.f !== "write" && operation.f !== "cas") continue;
    const value = operation.f === "cas" ? operation.to : operation.value;
    const from = operation.f === "cas" ? operation.from : undefined;
    if (versions.has(value)) return undefined;
    const update = { id, begin, end, value };
    versions.set(value, { update, from, reads: [], next: undefined });
  }
  return versions;
}

/** Adds each read to its version, or reports a value that was not written. */
function attachReads(
  intervals: readonly Interval<RegisterOperation>[],
  versions: ReadonlyMap<string, Version>,
): Shortcut | undefined {
  for (const [id, { operation, begin, end }] of intervals.entries()) {
    if (end === undefined) continue;
    if (operation.f !== "read" && operation.f !== "missing") continue;
    const value = operation.f === "read" ? operation.value : NOTHING;
    const read = { id, begin, end, value };
    const version = versions.get(value);
    if (version === undefined) return unwritten(value, read);
    version.reads.push(read);
  }
  return undefined;
}

function unwritten(value: string, observer: Access | undefined): Shortcut {
  return violation(
    `${value} was observed without a successful write`,
    observer,
  );
}

/**
 * Checks whether the register certainly had this version. An indeterminate
 * update that no operation observed is assumed to have had no effect.
 */
function tookEffect({ update, reads, next }: Version): boolean {
  return update?.end !== Infinity || reads.length > 0 || next !== undefined;
}

/**
 * Links each compare-and-set that took effect to the version that it replaced.
 * Returns a violation if that version is missing or was already replaced.
 */
function link(versions: ReadonlyMap<string, Version>): Shortcut | undefined {
  for (let version of versions.values()) {
    // A link proves that the replaced version took effect too, so follow the
    // compare-and-sets backward.
    while (version.from !== undefined && tookEffect(version)) {
      const replaced = versions.get(version.from);
      if (replaced === undefined) {
        return unwritten(version.from, version.update);
      }
      if (replaced.next === version) break;
      if (replaced.next !== undefined) {
        return violation(
          `two compare-and-sets replaced ${version.from}, which the register held only once`,
          replaced.next.update,
          version.update,
          replaced.next.reads[0],
          version.reads[0],
        );
      }
      replaced.next = version;
      version = replaced;
    }
  }
  return undefined;
}

function chainFrom(root: Version): Chain {
  const accesses: Access[] = [];
  for (let at: Version | undefined = root; at !== undefined; at = at.next) {
    if (at.update !== undefined) accesses.push(at.update);
    for (const read of at.reads.sort(byBegin)) accesses.push(read);
  }
  if (root.update === undefined) {
    return {
      accesses,
      firstToEnd: undefined,
      lastToBegin: undefined,
      midpoint: -Infinity,
    };
  }
  const firstToEnd = accesses.reduce((a, b) => a.end <= b.end ? a : b);
  const lastToBegin = accesses.reduce((a, b) => a.begin >= b.begin ? a : b);
  const midpoint = (firstToEnd.end + lastToBegin.begin) / 2;
  return { accesses, firstToEnd, lastToBegin, midpoint };
}

function describeInversion(
  { first, second }: Inversion<Access>,
  chains: readonly Chain[],
): Shortcut {
  if (first.value === second.value) {
    return violation(
      `${first.value} was observed before it was written`,
      second,
      first,
    );
  }
  const earlier = chains.find(({ accesses }) => accesses.includes(first));
  const later = chains.find(({ accesses }) => accesses.includes(second));
  // If the operations are in different chains, two more operations show why the
  // chains cannot be swapped.
  const reasons = earlier === later || earlier?.firstToEnd === undefined
    ? []
    : [earlier.firstToEnd, later?.lastToBegin];
  return violation(
    `the register would have to hold ${first.value} both before and after ${second.value}, but no value was written twice`,
    ...reasons,
    second,
    first,
  );
}

/**
 * Checks whether the register has an unexpected value at some moment during
 * each rejected compare-and-set, if the operations in `order` take effect as
 * early as possible.
 */
function explainsRefusals(
  intervals: readonly Interval<RegisterOperation>[],
  order: readonly Access[],
  init: string,
): boolean {
  if (!intervals.some(({ operation }) => operation.f === "refused")) {
    return true;
  }
  let current = { value: init, from: -Infinity, until: Infinity };
  const periods = new Map([[init, current]]);
  let now = -Infinity;
  for (const { begin, value } of order) {
    now = Math.max(now, begin);
    if (value === current.value) continue;
    current.until = now;
    current = { value, from: now, until: Infinity };
    periods.set(value, current);
  }
  return intervals.every(({ operation, begin, end }) => {
    if (operation.f !== "refused" || end === undefined) return true;
    const period = periods.get(operation.from);
    return period === undefined || begin < period.from || end > period.until;
  });
}
