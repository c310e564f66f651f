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

/** The base number of configurations for a short search. */
export const SHORT_SEARCH_CONFIGURATIONS = 10_000;

/**
 * The maximum number of configurations for the second search, which finds the
 * longest valid order in a history that is not linearizable.
 */
const LONGEST_ORDER_CONFIGURATIONS = 5 * SHORT_SEARCH_CONFIGURATIONS;

/**
 * The default limits of a search, which amount to about a minute or a gigabyte.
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
 */
export function linearize<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  limits: Limits = DEFAULT_LIMITS,
): Linearization {
  const [transitions, operations] = numbered(model, intervals);
  const found = search(transitions, operations, limits);
  if (found.linearizable === true) return found;
  // Pruning can shorten the longest order that the search reports, so search
  // again without pruning.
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
 * Returns a model's transitions, and the intervals with each operation replaced
 * by its ID.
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
