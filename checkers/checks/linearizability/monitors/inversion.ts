/**
 * Checks whether a proposed order of operations respects real time.
 *
 * @module
 */

/** The invocation and completion times of an operation. */
export interface TimedOperation {
  /** The operation's position in the list of intervals. */
  readonly id: number;
  readonly begin: number;
  /** The completion time, or Infinity if the operation is indeterminate. */
  readonly end: number;
}

/**
 * Two operations of an order, of which the second ended before the first began.
 */
export interface Inversion<T> {
  readonly first: T;
  readonly second: T;
}

/** Finds two operations whose order contradicts real time. */
export function findInversion<T extends TimedOperation>(
  order: readonly T[],
): Inversion<T> | undefined {
  let lastToBegin = order[0];
  for (const operation of order) {
    if (operation.end < lastToBegin.begin) {
      return { first: lastToBegin, second: operation };
    }
    if (operation.begin > lastToBegin.begin) lastToBegin = operation;
  }
  return undefined;
}

export function byBegin(a: TimedOperation, b: TimedOperation): number {
  return a.begin - b.begin;
}
