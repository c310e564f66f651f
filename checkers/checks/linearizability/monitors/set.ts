/**
 * Checks the linearizability of a grow-only set whose reads return all
 * elements.
 *
 * @module
 */
import { type Interval, type Shortcut } from "../model.ts";
import { type SetOperation } from "../models/collections.ts";
import { LINEARIZABLE, violation } from "../models/verdicts.ts";
import {
  byBegin,
  findInversion,
  type Inversion,
  type TimedOperation,
} from "./inversion.ts";

interface Read extends TimedOperation {
  readonly elements: readonly string[];
}

/**
 * The period in which an element entered the set. The period lasts from the
 * first invocation of an add of that element (`id`) to the first completion of
 * such an add (`firstToEnd`). All other adds of the element have no effect.
 */
interface Entry extends TimedOperation {
  readonly element: string;
  readonly firstToEnd: TimedOperation;
}

/**
 * Checks a set in O(n log n) time, where n includes the elements of all reads.
 * The set only grows, so the reads must take effect in order of size, and each
 * element must enter just before the first read that contains it. The history
 * is linearizable if and only if that order respects real time.
 *
 * @returns undefined if the set does not start empty
 */
export function monitorSet(
  intervals: readonly Interval<SetOperation>[],
  init: readonly string[] | "lost",
): Shortcut | undefined {
  if (init.length > 0) return undefined;
  const reads: Read[] = [];
  const adds = new Map<string, TimedOperation[]>();
  for (
    const [id, { operation, begin, end = Infinity }] of intervals.entries()
  ) {
    if (operation.f === "add") {
      adds.getOrInsertComputed(operation.element, () => [])
        .push({ id, begin, end });
    } else if (end < Infinity) {
      reads.push({ id, begin, end, elements: operation.elements });
    }
  }
  reads.sort((a, b) => a.elements.length - b.elements.length || byBegin(a, b));

  const order: (Read | Entry)[] = [];
  /** For each element in the set so far, the first read that contains it. */
  const firstReads = new Map<string, Read>();
  for (const [position, read] of reads.entries()) {
    const entries: Entry[] = [];
    for (const element of read.elements) {
      if (firstReads.has(element)) continue;
      const ofElement = adds.get(element);
      if (ofElement === undefined) {
        return violation(`${element} was read without a successful add`, read);
      }
      firstReads.set(element, read);
      entries.push(entryOf(element, ofElement));
    }
    if (firstReads.size > read.elements.length) {
      return describeFork(reads[position - 1], read);
    }
    for (const entry of entries.sort(byBegin)) order.push(entry);
    order.push(read);
  }
  const unread = [...adds].filter(([element]) => !firstReads.has(element))
    .map(([element, ofElement]) => entryOf(element, ofElement));
  const inversion = findInversion(order.concat(unread.sort(byBegin)));
  return inversion ? describeInversion(inversion, firstReads) : LINEARIZABLE;
}

function entryOf(element: string, adds: readonly TimedOperation[]): Entry {
  const { id, begin } = adds.reduce((a, b) => a.begin <= b.begin ? a : b);
  const firstToEnd = adds.reduce((a, b) => a.end <= b.end ? a : b);
  return { id, begin, end: firstToEnd.end, element, firstToEnd };
}

/** Returns an element that `read` contains and `other` lacks. */
function extraElement(read: Read, other: Read): string | undefined {
  const others = new Set(other.elements);
  return read.elements.find((element) => !others.has(element));
}

/** Describes two reads of which neither is a subset of the other. */
function describeFork(a: Read, b: Read): Shortcut {
  const onlyInA = extraElement(a, b);
  const onlyInB = extraElement(b, a);
  return violation(
    `one read returned ${onlyInA} without ${onlyInB}, and another returned ${onlyInB} without ${onlyInA}`,
    a,
    b,
  );
}

function describeInversion(
  { first, second }: Inversion<Read | Entry>,
  firstReads: ReadonlyMap<string, Read>,
): Shortcut {
  if ("elements" in first) {
    return "elements" in second
      ? violation(
        `a read lacks ${
          extraElement(second, first)
        }, which an earlier read returned`,
        second,
        first,
      )
      : violation(
        `a read lacks ${second.element}, which was added before the read began`,
        second.firstToEnd,
        first,
      );
  }
  return "elements" in second
    ? violation(`${first.element} was read before it was added`, second, first)
    : violation(
      `a read returned ${first.element} without ${second.element}, which was added earlier`,
      second.firstToEnd,
      first,
      firstReads.get(first.element),
    );
}
