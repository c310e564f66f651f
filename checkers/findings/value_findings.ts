/**
 * Builds the timeline steps and causes that both the set checker and the queue
 * checker use in their findings.
 *
 * @module
 */
import { type History, type Op } from "../history/history.ts";
import { canonicalJson } from "@glomers/common";
import { stepsOf } from "./build.ts";
import { type Fact } from "./facts.ts";
import { type Cause, type Step } from "./finding.ts";
import { say } from "./sentence.ts";
import { withoutType } from "./types_differ.ts";

/**
 * Returns a step for each operation that one of the given events belongs to.
 */
export function operationSteps(
  history: History,
  events: readonly (Op | undefined)[],
): Step[] {
  return stepsOf(history, events.flatMap((event) => event?.index ?? []));
}

/** Returns a key that is the same for values such as 5 and "5". */
export const untyped = (value: unknown): string =>
  withoutType(canonicalJson(value ?? null));

/** Checks whether two values differ only in their type, such as 5 and "5". */
export function differsOnlyInType(a: unknown, b: unknown): boolean {
  const first = canonicalJson(a ?? null);
  const second = canonicalJson(b ?? null);
  return first !== second && withoutType(first) === withoutType(second);
}

/**
 * Returns the cause to report when a value was read with a different type than
 * it was written with.
 */
export function changedTypeCause(
  facts: readonly Fact[],
): Cause {
  return {
    type: "changed-types",
    text:
      say`The value came back with a different type, which makes it a different value.`,
    facts,
  };
}
