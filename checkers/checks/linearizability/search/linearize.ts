/**
 * Decides whether the operations on one object could have taken effect one at a
 * time, each at some moment between its invocation and its completion (Herlihy
 * and Wing, "Linearizability", TOPLAS 1990).
 *
 * @module
 */
import { type Interval, type Model } from "../model.ts";
import { type Limits, type Linearization, search } from "./search.ts";
import { ModelTransitions } from "./transitions.ts";

/**
 * The base limit on the number of configurations (partial linearizations) that
 * a short search may visit.
 */
export const SHORT_SEARCH_CONFIGURATIONS = 10_000;

/**
 * The maximum number of configurations for the second search, which finds the
 * longest valid order in a history that is not linearizable.
 */
const LONGEST_ORDER_CONFIGURATIONS = 5 * SHORT_SEARCH_CONFIGURATIONS;

/**
 * The default limits of a search, which allow about a minute of running time
 * and about a gigabyte of memory.
 */
export const DEFAULT_LIMITS: Limits = {
  configurations: 20_000_000,
  bytes: 900_000_000,
};

/**
 * Searches for an order of operations on one object that the model accepts and
 * that respects real time. An operation that completed before another was
 * invoked must come first. An operation whose end is undefined may be omitted.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { linearize } from "./linearize.ts";
 *
 * type Operation = { write: number } | { read: number };
 * const register = {
 *   name: "register",
 *   init: 0,
 *   step: (state: number, op: Operation) =>
 *     "write" in op ? op.write : op.read === state ? state : undefined,
 * };
 * const { linearizable, order } = linearize(register, [
 *   { operation: { write: 1 }, begin: 0, end: 3 },
 *   { operation: { read: 0 }, begin: 1, end: 2 },
 *   { operation: { read: 1 }, begin: 4, end: 5 },
 * ]);
 * assert.equal(linearizable, true);
 * assert.deepEqual(order, [1, 0, 2]);
 * ```
 *
 * @param isRefuted whether the operations are known to have no valid order, so
 * that only the longest order is needed
 */
export function linearize<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  limits: Limits = DEFAULT_LIMITS,
  isRefuted = false,
): Linearization {
  const [transitions, operations] = numbered(model, intervals);
  if (isRefuted) return search(transitions, operations, limits, false);
  const found = search(transitions, operations, limits);
  if (found.linearizable === true) return found;
  // A model without a lost state is never pruned, so a second search would
  // repeat the first.
  if (model.lost === undefined) return found;
  // Pruning abandons an order as soon as it is certain to fail, so the first
  // search may not have found the longest valid order. Search again without
  // pruning to find that order for the report.
  const configurations = Math.min(
    LONGEST_ORDER_CONFIGURATIONS,
    limits.configurations,
  );
  const { order, stuck } = search(
    transitions,
    operations,
    { ...limits, configurations },
    false,
  );
  return { ...found, order, stuck };
}

/**
 * Prepares the input of a search. Returns the model's state transitions and a
 * copy of the intervals in which each operation is replaced by a numeric ID.
 */
export function numbered<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
): [ModelTransitions<State, Operation>, Interval<number>[]] {
  const transitions = new ModelTransitions(model, intervals.length);
  const operations = intervals.map(({ operation, begin, end }) => ({
    operation: transitions.operationId(operation),
    begin,
    end,
  }));
  return [transitions, operations];
}
