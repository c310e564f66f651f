/**
 * Stories of anomalies, from what their instances say of themselves.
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
import {
  type Cause,
  say,
  type Sentence,
  type Story,
  type StoryStep,
  type Telling,
  token,
} from "./story.ts";

/** So many operations are told of. */
const STEPS = 8;

/**
 * The story of an anomaly: its everyday headline, and what each operation did
 * that shows it.
 *
 * @param others values to which the same happened
 */
export function storyOf(
  history: History,
  type: string,
  instance: Instance,
  others: readonly unknown[] = [],
): Story {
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
    exactly: instance.explanation,
  };
}

/**
 * The stories of findings of which each has one operation.
 *
 * @param tell what is said of one in its own way
 */
export const storiesOf = (
  history: History,
  { type, explanation = [], operations = [] }: Anomaly,
  tell?: (at: number) => Telling,
): Story[] =>
  explanation.map((explanation, i) =>
    storyOf(history, type, {
      explanation,
      ...(operations[i] !== undefined && { op: operations[i] }),
      ...(tell && { tell: () => tell(i) }),
    })
  );

/** A story that its checker tells in its own way. */
export function toldStory(
  type: string,
  { headline, steps = [], ...more }: Telling,
  exactly: string,
): Story {
  const meaning = meaningOf(more.called ?? type, type);
  return {
    type,
    headline: headline ?? headlineOf(type, { values: [] }, undefined),
    steps,
    ...more,
    ...(meaning && { meaning }),
    exactly,
  };
}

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
): StoryStep[] =>
  operationsIn(history, indices)
    .map((it) => stepOf(it, tellOperation(it, focus)));

/** What an operation did, at the time when its client knew it. */
export function stepOf(operation: Pair, text: Sentence): StoryStep {
  const { time, index } = endOf(operation);
  return { at: time / 1e6, text, operation: index };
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
