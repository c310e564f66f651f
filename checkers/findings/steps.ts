/**
 * Builds the steps of a timeline together with their facts.
 *
 * @module
 */
import { type Op, who } from "../history/history.ts";
import { eventFact, type Fact } from "./facts.ts";
import { type Step } from "./finding.ts";
import { say, type Sentence } from "./sentence.ts";
import { capital } from "@glomers/common";

const NS_PER_MS = 1e6;

/**
 * Returns the step for an event of the history.
 *
 * @param facts the evidence for whatever the text claims beyond the event
 * itself
 */
export function eventStep(
  event: Op,
  text: Sentence,
  ...facts: readonly Fact[]
): Step {
  return {
    at: event.time / NS_PER_MS,
    text,
    operation: event.index,
    facts: [eventFact(event), ...facts],
  };
}

/**
 * Returns a step whose subject is the event's client: `Client 3 (n1) read 5.`
 */
export function clientStep(
  event: Op,
  predicate: Sentence,
  ...facts: readonly Fact[]
): Step {
  return eventStep(event, say`${capital(who(event))} ${predicate}.`, ...facts);
}

/**
 * Sorts steps by time. Simultaneous events of the history appear in the
 * history's order, and other simultaneous steps keep their positions.
 */
export function inHistoryOrder(steps: readonly Step[]): Step[] {
  const sorted = steps.toSorted((a, b) => a.at - b.at);
  const events = sorted.filter(({ operation }) => operation !== undefined)
    .sort((a, b) => a.at - b.at || Number(a.operation) - Number(b.operation));
  let next = 0;
  return sorted.map((step) =>
    step.operation === undefined ? step : events[next++]
  );
}

/** Returns the fact that the result of an operation contains a value. */
export function observed({ index }: Op, value: unknown): Fact {
  return { kind: "observed", operation: index, value };
}

/** Returns the fact that the result of an operation lacks a value. */
export function missed({ index }: Op, value: unknown): Fact {
  return { kind: "missed", operation: index, value };
}
