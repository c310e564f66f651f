/**
 * Checks counters whose add operation returns the new value, as Redis's `INCR`
 * does.
 *
 * @module
 */
import { type History, type Op } from "../../history/history.ts";
import { type Integer, isInteger } from "@glomers/common";
import { checkLinearizability } from "../linearizability/check.ts";
import { type Model } from "../linearizability/model.ts";
import { type CheckResult } from "../../findings/result.ts";

/**
 * The name of the field in which a completed add reports the counter's new
 * value.
 */
export const SUM = "sumAfter";

/** Checks whether an event is a successful add that reports the new sum. */
export function hasSum(event: Op): boolean {
  return event.f === "add" && event.type === "ok" && isInteger(event[SUM]);
}

/**
 * Returns the lowest value that the counter had just before an add, or
 * undefined if no add reports its sum.
 */
export function lowestPreviousSum(history: History): bigint | undefined {
  let lowest: bigint | undefined;
  for (const add of history.filter(hasSum)) {
    const previous = toBigInt(add[SUM]) - toBigInt(add.value);
    if (lowest === undefined || previous < lowest) lowest = previous;
  }
  return lowest;
}

/** Checks that the adds and reads of one counter are linearizable. */
export function checkCounterSums(
  history: History,
  initial: bigint,
): CheckResult {
  const withSums = history.map((event) =>
    event.f === "add" && event.type === "ok"
      ? { ...event, value: event[SUM] ?? null }
      : event
  );
  return checkLinearizability(withSums, counter(initial), { isKeyed: false });
}

function counter(init: bigint): Model<bigint> {
  return {
    name: "counter",
    init,
    step(state, { f, input, output }) {
      const next = f === "add" ? state + toBigInt(input) : state;
      return isInteger(output) && BigInt(output) !== next ? undefined : next;
    },
    key: (state) => `${state}`,
    isRead: ({ f }) => f === "read",
    describe({ f, input, output }) {
      if (f === "read") return `read ${output}`;
      return `added ${input}${isInteger(output) ? ` to reach ${output}` : ""}`;
    },
    describeState: (state) => `the counter is ${state}`,
  };
}

/**
 * Converts a value to a bigint. History normalization has already verified that
 * the value is an integer.
 */
function toBigInt(value: unknown): bigint {
  return BigInt(value as Integer);
}
