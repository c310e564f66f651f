/**
 * Adds the check of deletions that removed a value to the check of registers or
 * strings.
 *
 * @module
 */
import { type History } from "../history.ts";
import { checkLinearizability } from "../linearizability/check.ts";
import { type HistoryModel } from "../linearizability/model.ts";
import {
  ABSENT,
  REMOVAL,
  UNOBSERVED,
  withRemovals,
} from "../linearizability/models/removals.ts";
import { type CheckResult } from "../result.ts";
import { type Starts } from "./initial_values.ts";

/** A model whose keys can be deleted. */
export interface Deletable<Operation> {
  readonly model: HistoryModel<string, Operation>;
  /** Returns the state of a key that holds a value. */
  stateOf(value: unknown): string;
  /** Returns the only state that explains an operation's result. */
  readonly found: (operation: Operation) => string | undefined;
}

/**
 * Returns checks that also require every removal to find a value. The slower
 * search that this needs runs only if the history is otherwise valid.
 */
export function checkingRemovals<Operation>(
  history: History,
  { model, stateOf, found }: Deletable<Operation>,
  starts: Starts,
): Starts {
  if (!history.some(({ f }) => f === REMOVAL)) return starts;
  const refine = (result: CheckResult, init: string): CheckResult => {
    if (result.valid !== true) return result;
    const exact = checkLinearizability(
      history,
      withRemovals(model, init, found),
    );
    return exact.valid === true ? result : exact;
  };
  return {
    from: (value, isProbe) =>
      refine(
        starts.from(value, isProbe),
        value === null ? ABSENT : stateOf(value),
      ),
    fromObserved() {
      const { result, candidates } = starts.fromObserved();
      return { result: refine(result, UNOBSERVED), candidates };
    },
  };
}
