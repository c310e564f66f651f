/**
 * Enumerates the orders of a few conflicting operations that are consistent
 * with real time. Each order is followed until it reaches an operation that the
 * model rejects.
 *
 * @module
 */
import { type Interval, type Model } from "../model.ts";
import { isUnconditional } from "./conflict.ts";

/** An order that cannot be continued, and the state that it reaches. */
export interface DeadEnd<State> {
  readonly order: readonly number[];
  readonly state: State;
  /** The operation that comes next but is impossible in that state. */
  readonly next: number;
}

/** The largest number of operations whose orders are enumerated. */
const MAX_OPERATIONS = 8;
/** The largest number of orders that are enumerated. */
const MAX_ORDERS = 200;

/**
 * Enumerates the orders of the conflicting operations. The orders also include
 * every update that could have produced the state that a conflicting operation
 * sees, so they reach the same states as orders of the whole history would.
 *
 * @param intervals the whole history
 * @param conflict the operations that are checked against the model. All other
 * operations are assumed to be possible.
 * @returns undefined if there are too many orders, or if one of them succeeds
 */
export function deadEnds<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  conflict: readonly number[],
): readonly DeadEnd<State>[] | undefined {
  if (conflict.length > MAX_OPERATIONS) return undefined;
  const members = new Set(conflict);
  const ids = new Set(conflict);
  for (const id of conflict) {
    if (isUnconditional(model, intervals[id].operation)) continue;
    for (const other of possibleSources(model, intervals, id)) ids.add(other);
    if (ids.size > MAX_OPERATIONS) return undefined;
  }
  const found: DeadEnd<State>[] = [];

  /** Checks whether every order with this prefix fails. */
  const follow = (order: readonly number[], state: State): boolean => {
    const left = [...ids].filter((id) => !order.includes(id));
    const ends = left.flatMap((id) => intervals[id].end ?? []);
    if (ends.length === 0) return false;
    const firstEnd = Math.min(...ends);
    return left.filter((id) => intervals[id].begin <= firstEnd)
      .every((next) => {
        const { operation, end } = intervals[next];
        const after = model.step(state, operation) ??
          (members.has(next) ? undefined : model.result?.(operation));
        if (after !== undefined) return follow([...order, next], after);
        // An indeterminate operation can be skipped.
        if (end === undefined) return true;
        if (!members.has(next)) return false;
        found.push({ order, state, next });
        return found.length <= MAX_ORDERS;
      });
  };
  return follow([], model.init) ? found : undefined;
}

/**
 * Returns the updates that may have produced the state before an operation. An
 * update is excluded only if it was definitely overwritten before the operation
 * began.
 */
function possibleSources<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  id: number,
): number[] {
  const { begin, end = Infinity } = intervals[id];
  const replaced = intervals.reduce(
    (latest, interval) =>
      (interval.end ?? Infinity) < begin &&
        model.result?.(interval.operation) !== undefined
        ? Math.max(latest, interval.begin)
        : latest,
    -Infinity,
  );
  return [...intervals.keys()].filter((other) => {
    const interval = intervals[other];
    return other !== id && interval.begin < end &&
      (interval.end ?? Infinity) >= replaced &&
      model.isRead?.(interval.operation) !== true;
  });
}
