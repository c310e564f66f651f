/**
 * Checks the linearizability of histories in which some operations may be
 * skipped. The search runs on sets of states, as in the subset construction for
 * automata. An optional operation adds its successor states to the set, and a
 * required operation replaces the set with its successor states.
 *
 * @module
 */
import { type Validity } from "../../../findings/result.ts";
import { stringifyJson } from "@glomers/common";
import { type Interval, type Model } from "../model.ts";
import { asJson } from "../search/states.ts";
import { type Budget } from "./budget.ts";

/** An operation, and whether a linearization must contain it. */
export interface OperationRequirement<Operation> {
  readonly operation: Operation;
  readonly isRequired: boolean;
}

/** The maximum size of a set of states. */
const MAX_STATES = 1024;
/**
 * The number of characters of a serialized state that count as one unit of work
 * against the budget.
 */
const CHARACTERS_PER_UNIT = 16;

/**
 * The error that aborts a search from within `step` when a limit is reached.
 * `step` cannot return undefined instead, because the search would take that to
 * mean that the operation is impossible.
 */
class LimitReached extends Error {}

/** Serializes a state so that equal states produce the same string. */
export function stateKey<State, Operation>(
  model: Model<State, Operation>,
  state: State,
): string {
  return stringifyJson(model.key?.(state) ?? asJson(state));
}

/**
 * Checks whether the required operations are linearizable from at least one of
 * the initial states.
 */
export function isLinearizableWithOptional<State, Operation>(
  model: Model<State, Operation>,
  starts: readonly State[],
  intervals: readonly Interval<OperationRequirement<Operation>>[],
  budget: Budget,
): Validity {
  const subsets: Model<
    ReadonlyMap<string, State>,
    OperationRequirement<Operation>
  > = {
    name: model.name,
    init: new Map(starts.map((state) => [stateKey(model, state), state])),
    key: (states) => [...states.keys()].sort().join("\n"),
    step(states, { operation, isRequired }) {
      const next = new Map(isRequired ? [] : states);
      for (const [key, state] of states) {
        const work = Math.ceil(key.length / CHARACTERS_PER_UNIT);
        if (!budget.spend(work) || next.size > MAX_STATES) {
          throw new LimitReached();
        }
        const after = model.step(state, operation);
        if (after !== undefined) next.set(stateKey(model, after), after);
      }
      return next.size === 0 ? undefined : next;
    },
  };
  try {
    return budget.isLinearizable(subsets, intervals);
  } catch (error) {
    if (error instanceof LimitReached) return "unknown";
    throw error;
  }
}
