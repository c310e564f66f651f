/**
 * Builds findings from the instances of anomalies that checkers report.
 *
 * @module
 */
import { bothNames, everydayName } from "./everyday_names.ts";
import { type History, type Op, type Pair } from "../history.ts";
import { type Instance, operationsOf } from "./instance.ts";
import { operationAt, tellOperation } from "./operation_words.ts";
import { type Focus } from "./transaction_words.ts";
import { actor, capital, drawn, nameOf } from "./words.ts";
import { saysTimeout } from "../run/failures.ts";
import { type Anomaly } from "../result.ts";
import { tellCycle } from "./cycle_words.ts";
import { eventFact } from "./facts.ts";
import {
  type Cause,
  type Description,
  type Draft,
  type Step,
} from "./finding.ts";
import { say, type Sentence, token } from "./sentence.ts";
import { reported, type Story } from "./stories.ts";

/** The maximum number of operations in a timeline. */
const STEPS = 8;

/**
 * Builds the finding for one instance of an anomaly. By default it has the
 * headline of its type and a step for each of its operations.
 *
 * @param others other values that have the same problem
 */
export function draftOf(
  history: History,
  type: string,
  instance: Instance,
  others: readonly unknown[] = [],
): Draft {
  const operations = operationsIn(history, [
    ...operationsOf(instance),
    ...instance.senders ?? [],
  ]);
  const told = instance.tell?.() ?? tellCycle(history, instance, operations) ??
    {};
  const [{ complete = undefined } = {}] = operations;
  const answer = operations.length === 1 ? complete?.value : undefined;
  const about = told.subject?.value ??
    [instance.element, instance.value, answer]
      .find((it) => typeof it === "number" || typeof it === "string");
  const focus = focusOf(instance, about);
  const subject = about === undefined ? undefined : token(about);
  const cause = told.cause ?? causeIn(operations);
  const meaning = meaningOf(told.called ?? type, type);
  return {
    type,
    headline: told.headline ??
      headlineOf(type, focus, operations.at(-1)?.invoke),
    steps: told.steps ??
      operations.slice(-STEPS).map((it) =>
        stepOf(it, tellOperation(it, focus))
      ),
    ...(told.called && { called: told.called }),
    ...(told.remarks && { remarks: told.remarks }),
    ...(cause && { cause }),
    ...(meaning && { meaning }),
    ...(subject && { subject }),
    ...(others.length > 0 && { others: others.map(token) }),
    ...(told.facts && { facts: told.facts }),
    ...(instance.key !== undefined && { key: instance.key }),
    operations: operationsOf(instance),
    details: [instance.explanation],
  };
}

/**
 * Builds a finding for each paragraph of an anomaly whose instances involve one
 * operation each.
 *
 * @param describe returns the custom parts of the finding at a position
 */
export const draftsOf = (
  history: History,
  { type, explanation = [], operations = [] }: Anomaly,
  describe?: (position: number) => Description,
): Draft[] =>
  explanation.map((explanation, i) =>
    draftOf(history, type, {
      explanation,
      ...(operations[i] !== undefined && { op: operations[i] }),
      ...(describe && { tell: () => describe(i) }),
    })
  );

/** Builds a finding from a checker's own description. */
export function describedDraft(
  type: string,
  { headline, ...description }: Description,
  ...details: readonly string[]
): Draft {
  const meaning = meaningOf(description.called ?? type, type);
  return {
    type,
    headline: headline ?? headlineOf(type, { values: [] }, undefined),
    ...description,
    ...(meaning && { meaning }),
    details,
  };
}

/** Builds a finding from a message whose first line is its headline. */
export function textDraft(type: string, text: string): Draft {
  const [headline] = text.split("\n", 1);
  return { type, headline: [headline], details: [text] };
}

// Transitional: for checkers that do not report findings yet.
const asStories = (drafts: readonly Draft[]): Story[] => [
  ...reported(drafts).stories ?? [],
];
export const storyOf = (...args: Parameters<typeof draftOf>): Story =>
  asStories([draftOf(...args)])[0];
export const storiesOf = (...args: Parameters<typeof draftsOf>): Story[] =>
  asStories(draftsOf(...args));
export const toldStory = (...args: Parameters<typeof describedDraft>): Story =>
  asStories([describedDraft(...args)])[0];

/** Each operation once, in the order of their ends. */
export function operationsIn(
  history: History,
  indices: readonly number[],
): readonly Pair[] {
  const found = new Map<number, Pair>();
  for (const index of indices) {
    const operation = operationAt(history, index);
    if (operation) found.set(operation.invoke.index, operation);
  }
  return [...found.values()].sort((a, b) => endOf(a).index - endOf(b).index);
}

const endOf = ({ invoke, complete }: Pair): Op => complete ?? invoke;

/** What some operations did, in the order of their ends. */
export const stepsOf = (
  history: History,
  indices: readonly number[],
  focus: Focus = { values: [] },
): Step[] =>
  operationsIn(history, indices)
    .map((it) => stepOf(it, tellOperation(it, focus)));

/** Returns the step for an operation's completion, or else its invocation. */
export function stepOf(operation: Pair, text: Sentence): Step {
  return eventStep(endOf(operation), text);
}

/** Returns the step for an event of the history. */
export function eventStep(event: Op, text: Sentence): Step {
  return {
    at: event.time / 1e6,
    text,
    operation: event.index,
    facts: [eventFact(event)],
  };
}

/**
 * What an anomaly is called, and what that means.
 *
 * @param field what the field calls it; empty: nothing else
 */
export function meaningOf(type: string, field = type): Sentence | undefined {
  const known = everydayName(type);
  if (known === undefined) return undefined;
  const { meaning } = known;
  return say`${capital(bothNames(type, field))}: ${
    meaning.charAt(0).toLowerCase()
  }${meaning.slice(1)}`;
}

/** @param about what the story is about, if nothing else is known */
function focusOf(instance: Instance, about: unknown): Focus {
  const { evidence, skipped, messages, element, value } = instance;
  const { values } = evidence?.kind === "operations" ? evidence : instance;
  const lists = [skipped, messages, values].filter((it) =>
    Array.isArray(it) && it.length > 0
  );
  const [found] = lists;
  const one = element ?? value ?? about;
  return {
    key: instance.key,
    keys: instance.keys,
    values: Array.isArray(found) ? found : one === undefined ? [] : [one],
  };
}

function headlineOf(
  type: string,
  { key, values: [value, other] }: Focus,
  last: Op | undefined,
): Sentence {
  const parts: Readonly<Record<string, Sentence | undefined>> = {
    value: value === undefined ? undefined : [drawn(value)],
    other: other === undefined ? undefined : [drawn(other)],
    key: key === undefined ? undefined : [nameOf(key)],
    who: last && [capital(actor(last))],
  };
  const { name, headlines } = everydayName(type) ??
    { name: type, headlines: [] };
  for (const headline of headlines) {
    const texts = headline.split(/\{(\w+)\}/);
    const filled = texts.map((text, i) => i % 2 === 0 ? [text] : parts[text]);
    if (filled.every((it) => it !== undefined)) return say`${filled.flat()}`;
  }
  return say`${capital(name)}`;
}

/** Why something was seen that is recorded as failed: it had timed out. */
export function causeIn(operations: readonly Pair[]): Cause | undefined {
  const isWrong = operations.some(({ complete }) =>
    complete?.type === "fail" && saysTimeout(complete)
  );
  return isWrong
    ? {
      type: "timeout-recorded-as-failure",
      text:
        say`Its error says timeout: then record ${"`info`"}, since ${"`fail`"} means that it never happened.`,
    }
    : undefined;
}
