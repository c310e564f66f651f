/**
 * Generates randomly timed operations on an object and checks their
 * linearizability by brute force.
 *
 * @module
 */
import {
  type Interval,
  type Model,
} from "../../checks/linearizability/model.ts";
import { type Random } from "@glomers/common/random";

/**
 * Checks linearizability by trying every order, with every subset of the
 * indeterminate operations.
 */
export function hasOrder<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
): boolean {
  const search = (state: State, left: readonly number[]): boolean => {
    const ends = left.map((i) => intervals[i].end ?? Infinity);
    const firstEnd = Math.min(...ends);
    if (firstEnd === Infinity) return true;
    return left.some((i) => {
      if (intervals[i].begin > firstEnd) return false;
      const next = model.step(state, intervals[i].operation);
      if (next === undefined) return false;
      return search(next, left.filter((j) => j !== i));
    });
  };
  return search(model.init, [...intervals.keys()]);
}

/**
 * Describes why an order is not a valid linearization, or returns undefined if
 * it is valid.
 *
 * @param mustBeComplete whether the order must contain every completed
 * operation
 */
export function faultOf<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  order: readonly number[],
  mustBeComplete: boolean,
): string | undefined {
  let state: State | undefined = model.init;
  for (const [place, id] of order.entries()) {
    state = model.step(state, intervals[id].operation);
    if (state === undefined) {
      return `operation ${id} is impossible at its position`;
    }
    const before = order.slice(0, place);
    if (before.includes(id)) return `operation ${id} appears twice`;
    const { end = Infinity } = intervals[id];
    const late = before.find((other) => intervals[other].begin > end);
    if (late !== undefined) return `${id} had ended before ${late} began`;
  }
  if (!mustBeComplete) return undefined;
  const missing = intervals.findIndex(({ end }, id) =>
    end !== undefined && !order.includes(id)
  );
  return missing < 0 ? undefined : `${missing} is missing`;
}

/**
 * Generates up to `maxCount` operations with distinct invocation and completion
 * times. Half of the histories follow a sequential execution and are therefore
 * usually linearizable. The others consist of arbitrary operations.
 *
 * @param draw returns a random operation
 * @param crashed the probability that an operation is indeterminate
 */
export function randomIntervals<State, Operation>(
  model: Model<State, Operation>,
  draw: (random: Random) => Operation,
  random: Random,
  maxCount: number,
  crashed: number,
): Interval<Operation>[] {
  const count = 1 + random.integer(maxCount);
  const spread = 1 + random.integer(12);
  const isOrdered = random.chance(0.5);
  let state = model.init;
  return Array.from({ length: count }, (_, i) => {
    const isUnknown = random.chance(crashed);
    let operation = draw(random);
    if (isOrdered) {
      for (let tries = 0; tries < 20; tries++) {
        const next = model.step(state, operation);
        if (next !== undefined) {
          if (!isUnknown || random.chance(0.5)) state = next;
          break;
        }
        operation = draw(random);
      }
    }
    // Each interval contains time i. The fractions make all times distinct.
    const [before, after] = [random.integer(spread), random.integer(spread)];
    return {
      operation,
      begin: i - before - (i + 1) / 1000,
      end: isUnknown ? undefined : i + after + (i + 1) / 1000,
    };
  });
}
