/**
 * Describes the requests that a key-value store executed.
 *
 * @module
 */
import {
  displayValue,
  say,
  type Sentence,
  type Step,
  type Token,
} from "@glomers/checkers/findings";
import { sentFact, sentStep } from "./steps.ts";
import { type StoreRequest } from "./store_requests.ts";

/** Returns a stored value for display. */
export function formatStoredValue(value: unknown): Token | string {
  return value === undefined ? "no value" : displayValue(value);
}

/** Returns the step in which a store executed a request and replied. */
export function storeStep(executed: StoreRequest): Step {
  const { reply, request } = executed;
  return sentStep(reply, describe(executed), sentFact(request));
}

function describe(executed: StoreRequest): Sentence {
  const { store, node, type, isOk } = executed;
  const key = formatStoredValue(executed.key);
  const value = formatStoredValue(executed.value);
  if (type === "read") {
    return say`${store} returned ${value} for ${key} to ${node}.`;
  }
  const verb = isOk ? "applied" : "rejected";
  return type === "write"
    ? say`${store} ${verb} ${node}'s write of ${value} to ${key}.`
    : say`${store} ${verb} ${node}'s compare-and-set of ${key} from ${
      formatStoredValue(executed.from)
    } to ${value}.`;
}
