/**
 * Checks the linearizability of a queue without a search, which is possible if
 * each element is enqueued only once.
 *
 * @module
 */
import { type Interval, type Shortcut } from "../model.ts";
import {
  type ElementOperation,
  findImpossibleEmpty,
  type Numbered,
  QUEUE_WORDS,
  type QueueOperations,
  queueOperations,
  withEarliestTakes,
  withIndeterminateTakes,
  type Words,
} from "./empty_takes.ts";
import { LINEARIZABLE, violation } from "./verdicts.ts";

export { type ElementOperation } from "./empty_takes.ts";

/**
 * Checks a FIFO queue in O(n log n) time. Its history is linearizable unless
 * one of three things happens. First, an element is dequeued twice, or before
 * it is enqueued. Second, an element is dequeued ahead of an element that was
 * enqueued earlier. Third, a dequeue returns nothing although the queue is
 * never empty during that dequeue. See Henzinger, Sezgin and Vafeiadis,
 * "Aspect-Oriented Linearizability Proofs", CONCUR 2013, and Bouajjani, Emmi,
 * Enea and Hamza, "On Reducing Linearizability to State Reachability", ICALP
 * 2015.
 *
 * @returns undefined if a search is needed, because an element is enqueued
 * twice or because an indeterminate dequeue might have removed an element that
 * appears to have been skipped
 */
export function queueOrder(
  intervals: readonly Interval<ElementOperation>[],
): Shortcut | undefined {
  const operations = queueOperations(intervals);
  if (operations === undefined) return undefined;
  const takes = withIndeterminateTakes(operations);
  const violation = findImpossibleTake(operations);
  if (violation !== undefined) return violation;
  const overtaken = findOvertaken(operations.puts, takes);
  if (overtaken !== undefined && operations.indeterminateTakes.length === 0) {
    return overtaken;
  }
  const empty = findImpossibleEmpty(operations, takes);
  if (empty !== undefined) {
    return isEmptyCertain(operations) ? empty : undefined;
  }
  return overtaken === undefined ? LINEARIZABLE : undefined;
}

/**
 * Checks an unordered queue in O(n log n) time.
 *
 * @returns undefined if a search is needed because an element is enqueued twice
 */
export function queueContents(
  intervals: readonly Interval<ElementOperation>[],
): Shortcut | undefined {
  const operations = queueOperations(intervals);
  if (operations === undefined) return undefined;
  const violation = findImpossibleTake(operations);
  if (violation !== undefined) return violation;
  const empty = findImpossibleEmpty(
    operations,
    withIndeterminateTakes(operations),
  );
  if (empty === undefined) return LINEARIZABLE;
  return isEmptyCertain(operations) ? empty : undefined;
}

/**
 * Checks whether an impossible empty result is impossible under every
 * assignment of indeterminate takes. If only some of those takes specify their
 * element, another take may have removed that element sooner.
 */
function isEmptyCertain(operations: QueueOperations): boolean {
  const areNamed = new Set(
    operations.indeterminateTakes.map(({ operation }) =>
      operation.element !== null
    ),
  );
  return areNamed.size === 1 ||
    findImpossibleEmpty(operations, withEarliestTakes(operations)) !==
      undefined;
}

/** Finds a take that returned an element that was not in the queue or stack. */
export function findImpossibleTake(
  { puts, takes, repeated }: QueueOperations,
  words: Words = QUEUE_WORDS,
): Shortcut | undefined {
  if (repeated !== undefined) {
    const { element } = repeated.operation;
    return violation(
      `${element} was ${words.removed} twice`,
      takes.get(element),
      repeated,
    );
  }
  for (const [element, take] of takes) {
    const put = puts.get(element);
    if (put === undefined) {
      return violation(
        `${element} was ${words.removed} without a successful ${words.put}`,
        take,
      );
    }
    if ((take.end ?? Infinity) < put.begin) {
      return violation(
        `${element} was ${words.removed} before it was ${words.added}`,
        put,
        take,
      );
    }
  }
  return undefined;
}

/**
 * Finds a violation of FIFO order: element A was enqueued before element B, but
 * B was dequeued while A was still in the queue.
 */
export function findOvertaken(
  puts: ReadonlyMap<string | null, Numbered>,
  takes: ReadonlyMap<string | null, Numbered>,
): Shortcut | undefined {
  const byEnd = [...puts].filter(([, { end }]) => end !== undefined)
    .sort(([, a], [, b]) => (a.end ?? 0) - (b.end ?? 0));
  const byBegin = [...puts].filter(([element]) => takes.has(element))
    .sort(([, a], [, b]) => a.begin - b.begin);
  let next = 0;
  // Among the elements enqueued so far, the one whose dequeue begins last.
  let last: string | null = null;
  let lastTakeBegin = -Infinity;
  for (const [element, put] of byBegin) {
    for (; next < byEnd.length; next++) {
      const [earlier, { end = Infinity }] = byEnd[next];
      if (end >= put.begin) break;
      const { begin = Infinity } = takes.get(earlier) ?? {};
      if (begin <= lastTakeBegin) continue;
      last = earlier;
      lastTakeBegin = begin;
    }
    const take = takes.get(element);
    if (lastTakeBegin <= (take?.end ?? Infinity)) continue;
    const lateTake = takes.get(last);
    if (lateTake !== undefined && lateTake.end === undefined) {
      return violation(
        `${element} was dequeued while ${last}, which was enqueued earlier, was still in the queue`,
        puts.get(last),
        put,
        take,
      );
    }
    const outcome = lateTake ? "dequeued after it" : "never dequeued";
    return violation(
      `${last} was enqueued before ${element}, but ${outcome}`,
      puts.get(last),
      put,
      take,
      lateTake,
    );
  }
  return undefined;
}
