/**
 * Checks the linearizability of a FIFO queue with unique elements and
 * indeterminate dequeues.
 *
 * @module
 */
import { type Interval, type Shortcut } from "../model.ts";
import {
  type ElementOperation,
  findImpossibleEmpty,
  queueOperations,
  withEarliestTakes,
  withIndeterminateTakes,
} from "../models/empty_takes.ts";
import { findImpossibleTake, findOvertaken } from "../models/queue_order.ts";
import { LINEARIZABLE } from "../models/verdicts.ts";

/**
 * Checks a FIFO queue in O(n log n) time. An element that was enqueued earlier
 * has to leave the queue earlier, so no assignment of indeterminate dequeues to
 * elements is better than the one in order of time.
 *
 * @returns undefined if the queue does not start empty, if an element is
 * enqueued twice, or if the verdict depends on indeterminate dequeues that
 * specify their element, which that argument does not cover
 */
export function monitorQueue(
  intervals: readonly Interval<ElementOperation>[],
  init: string,
): Shortcut | undefined {
  const operations = init === "" ? queueOperations(intervals) : undefined;
  if (operations === undefined) return undefined;
  const { puts, indeterminateTakes } = operations;
  const earliest = withEarliestTakes(operations);
  const certain = findImpossibleTake(operations) ??
    findOvertaken(puts, earliest) ??
    findImpossibleEmpty(operations, earliest);
  if (certain !== undefined) return certain;
  const assigned = withIndeterminateTakes(operations);
  const shortage = findOvertaken(puts, assigned) ??
    findImpossibleEmpty(operations, assigned);
  if (shortage === undefined) return LINEARIZABLE;
  if (indeterminateTakes.some(({ operation }) => operation.element !== null)) {
    return undefined;
  }
  return {
    ...shortage,
    why: "too few dequeues began in time to remove the elements that had to " +
      "leave the queue first",
  };
}
