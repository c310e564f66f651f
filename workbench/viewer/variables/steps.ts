/** Finds steps in the recording of the nodes' variables. @module */
import {
  ARRIVED,
  messageId,
  ROUNDING,
  type RunDocument,
} from "@glomers/analysis";
import { countLeading } from "@glomers/common";
import { type StateStep, type VariableChange } from "@glomers/cluster";

export type ChangeKind = "added" | "removed" | "changed";

export const kindOf = ({ before, after }: VariableChange): ChangeKind =>
  before === undefined ? "added" : after === undefined ? "removed" : "changed";

/** Returns the kind that summarizes the changes of one variable, if it has any. */
export function overallKind(
  changes: readonly VariableChange[],
): ChangeKind | undefined {
  const kinds = new Set(changes.map(kindOf));
  return kinds.size > 1 ? "changed" : [...kinds][0];
}

/** The changes to search for. An empty field matches any change. */
export interface ChangeQuery {
  readonly node: string;
  readonly variable: string;
  readonly kind: string;
}

/** A position in the recording. */
export interface Cursor {
  /** The number of steps that have happened. */
  readonly count: number;
  /** The time, in ms. */
  readonly time: number;
  /** The position of a selected message that has no step of its own. */
  readonly idleMessage?: number;
}

export const cursorAt = (
  steps: readonly StateStep[],
  time: number,
): Cursor => ({
  count: countLeading(steps.length, (i) => steps[i].time <= time + ROUNDING),
  time,
});

/** Returns the position just after the step with the given index. */
export const cursorAfter = (
  steps: readonly StateStep[],
  index: number,
): Cursor => ({ count: index + 1, time: steps[index].time });

/** Returns the indices of the steps that handled the message at a position. */
export function stepsOfMessage(
  { variables, messages }: RunDocument,
  position: number,
): number[] {
  if (variables === undefined || messages === undefined) return [];
  const id = messageId(messages, position);
  return variables.steps.flatMap(({ message }, i) => message === id ? [i] : []);
}

/**
 * Returns the position after a message was first handled. If it changed
 * nothing, the position is its arrival, or its sending if it did not arrive.
 */
export function cursorOfMessage(run: RunDocument, position: number): Cursor {
  const { messages, variables: { steps } = { steps: [] } } = run;
  const [first] = stepsOfMessage(run, position);
  if (first !== undefined) return cursorAfter(steps, first);
  const hasArrived = messages?.fate[position] === ARRIVED;
  const time = messages?.[hasArrived ? "ended" : "sent"][position] ?? 0;
  return { ...cursorAt(steps, time), idleMessage: position };
}

/** Returns the indices of the steps that have a matching change. */
export function matchingSteps(
  steps: readonly StateStep[],
  { node, variable, kind }: ChangeQuery,
): number[] {
  const matches = (change: VariableChange) =>
    (variable === "" || change.path[0] === variable) &&
    (kind === "" || kindOf(change) === kind);
  return steps.flatMap((step, i) =>
    (node === "" || step.node === node) && step.changes.some(matches) ? [i] : []
  );
}

/** Returns the nearest of the given steps before and after a cursor. */
export function neighborsOf(
  indices: readonly number[],
  { count, idleMessage }: Cursor,
): { readonly previous?: number; readonly next?: number } {
  // The last step that has happened is on display, unless a message is.
  const shown = idleMessage === undefined ? count - 1 : count;
  return {
    previous: indices.findLast((index) => index < shown),
    next: indices.find((index) => index >= count),
  };
}

/** Returns the names of all variables, with those that never change last. */
export function variableNames(steps: readonly StateStep[]): string[] {
  const namesIn = (some: readonly StateStep[]) =>
    new Set(some.flatMap(({ changes }) => changes.map(({ path }) => path[0])));
  const changing = namesIn(steps.filter(({ event }) => event !== "start"));
  return [...namesIn(steps)]
    .toSorted((a, b) => Number(changing.has(b)) - Number(changing.has(a)))
    .map(String);
}
