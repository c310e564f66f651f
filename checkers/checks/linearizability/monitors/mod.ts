/**
 * Selects the monitor of a built-in model. A monitor decides linearizability in
 * polynomial time, without a search, usually by relying on unique values.
 *
 * @module
 */
import { type Interval, type Model, type Shortcut } from "../model.ts";
import { fifoQueue, set, stack } from "../models/collections.ts";
import { casRegister } from "../models/register.ts";
import { monitorQueue } from "./queue.ts";
import { monitorRegister } from "./register.ts";
import { monitorSet } from "./set.ts";
import { monitorStack } from "./stack.ts";

/** A function that returns a verdict, or undefined if a search is needed. */
type Monitor<State, Operation> = (
  intervals: readonly Interval<Operation>[],
  init: State,
) => Shortcut | undefined;

/**
 * The monitors, by the `step` function of their model. A model that copies a
 * built-in one but replaces `step` has different rules, so it gets no monitor.
 */
const MONITORS = new Map<unknown, Monitor<never, never>>([
  [casRegister.step, monitorRegister],
  [set.step, monitorSet],
  [fifoQueue.step, monitorQueue],
  [stack.step, monitorStack],
]);

/**
 * Decides linearizability without a search. Returns undefined if the model has
 * no monitor or if the monitor cannot decide this history.
 */
export function monitor<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
): Shortcut | undefined {
  const run = MONITORS.get(model.step) as Monitor<State, Operation> | undefined;
  return run?.(intervals, model.init);
}
