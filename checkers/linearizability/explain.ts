/**
 * What is wrong with operations that have no order, as a person would say it.
 *
 * @module
 */
import { canonicalJson, parseJson, stringifyJson } from "../util/json.ts";
import { deedOf, tellOperation } from "../findings/operation_words.ts";
import { type Focus } from "../findings/transaction_words.ts";
import { actor, capital, nameOf } from "../findings/words.ts";
import { causeIn, stepOf } from "../findings/build.ts";
import {
  type Cause,
  type Description,
  type Step,
} from "../findings/finding.ts";
import { plain, say, type Sentence, token } from "../findings/sentence.ts";
import { contradictionIn } from "./contradiction.ts";
import { type DeadEnd, deadEnds } from "./dead_ends.ts";
import { type Interval, type Model, type Shortcut } from "./model.ts";
import { type Part, type Placeable } from "./part.ts";

/** So many operations are told of, */
const MOST = 8;
/** and so many where it is not known which matter. */
const SHOWN = 4;
/** More cases than these explain nothing. */
const MOST_CASES = 3;

/**
 * The few operations that contradict each other.
 *
 * @param order the longest that was found
 * @param stuck what can't come after it
 */
export function tellContradiction<State, Operation>(
  model: Model<State, Operation>,
  part: Part<Operation, State>,
  intervals: readonly Interval<Operation>[],
  { order, stuck }: {
    readonly order: readonly number[];
    readonly stuck: readonly number[];
  },
): Description {
  const { calls } = part;
  // What began later has no part in it.
  const end = Math.min(...stuck.map((id) => intervals[id].end ?? Infinity));
  const early = [...intervals.keys()].filter((id) => intervals[id].begin < end);
  const until = early.map((id) => {
    const it = intervals[id];
    return (it.end ?? 0) > end ? { ...it, end: undefined } : it;
  });
  const found = contradictionIn(model, until);
  const few = found?.operations.map((id) => early[id]) ??
    [...order.slice(1 - SHOWN), ...stuck];
  const byEnd = inOrderOfEnd(few);
  const needsState = (id: number) =>
    model.isRead?.(calls[id].operation) === true ||
    model.result?.(calls[id].operation) === undefined;
  const focus = focusOf(part);
  const reason = found && reasonOf(found.operations, found.isAlone);
  const culprit = reason?.culprit ?? byEnd.findLast(needsState) ??
    byEnd[byEnd.length - 1];
  const odd = calls[culprit];
  const isRead = model.isRead?.(odd.operation) === true;
  const shown = reason ? inOrderOfEnd(reason.shown) : byEnd.slice(-MOST);
  const who = actor(odd.invoke);
  const deed = say`${deedOf(odd, focus)}${at(part)}`;
  const briefly = say`${odd.invoke.node ?? who} ${deed}`;
  const verdict = isRead ? "cannot be there" : "was impossible";
  return {
    ...odd.invoke.f === "read" && isStale(model, intervals, intervals[culprit])
      ? {
        called: "stale",
        headline: fitting(
          say`Stale read: ${who} ${deed}`,
          say`Stale read: ${briefly}`,
        ),
      }
      : {
        headline: fitting(
          say`${capital(who)} ${deed}, which ${verdict}`,
          say`Impossible: ${briefly}`,
        ),
      },
    steps: tellCalls(shown.map((id) => calls[id]), focus),
    ...(reason && { remarks: reason.remarks }),
    ...(reason?.cause && { cause: reason.cause }),
  };

  function inOrderOfEnd(ids: readonly number[]): number[] {
    return ids.toSorted((a, b) =>
      (intervals[a].end ?? Infinity) - (intervals[b].end ?? Infinity)
    );
  }

  /** One operation that is impossible by itself, or else each case of all. */
  function reasonOf(few: readonly number[], isAlone: boolean) {
    const those = early.map((id) => calls[id]);
    const tell = (ids: readonly number[]) => {
      const ends = deadEnds(model, until, ids);
      const remarks = ends && tellCases(model, those, ends, focus);
      if (remarks === undefined) return undefined;
      const makers = ends?.flatMap((it) => [...makersOf(model, those, it)]);
      const shown = [...new Set([...ids, ...makers ?? []])];
      const cause = ends && answeredLate(model, those, ends, focus);
      return { remarks, cause, shown: shown.map((id) => early[id]) };
    };
    const byEnd = few.filter((id) => until[id].end !== undefined)
      .sort((a, b) => (until[b].end ?? 0) - (until[a].end ?? 0));
    for (const id of byEnd.slice(0, MOST)) {
      const told = tell([id]);
      if (told?.remarks.length === 1) return { ...told, culprit: early[id] };
    }
    const told = isAlone ? tell(few) : undefined;
    return told && { ...told, culprit: undefined };
  }
}

/** So many words a headline has at most. */
const MOST_WORDS = 10;

const fitting = (headline: Sentence, shorter: Sentence): Sentence =>
  plain(headline).split(" ").length <= MOST_WORDS ? headline : shorter;

/** Whether what was read had been there, and was replaced before the read began. */
function isStale<State, Operation>(
  model: Model<State, Operation>,
  intervals: readonly Interval<Operation>[],
  read: Interval<Operation>,
): boolean {
  const fits = (state: State) =>
    model.step(state, read.operation) !== undefined;
  let written = fits(model.init) ? -Infinity : undefined;
  let replaced = -Infinity;
  for (const { operation, begin, end = Infinity } of intervals) {
    if (model.isRead?.(operation) || begin > (read.end ?? Infinity)) continue;
    const state = model.result?.(operation);
    if (state === undefined) return false; // It may have made any value.
    if (fits(state)) written = Math.max(written ?? end, end);
    else if (end < read.begin) replaced = Math.max(replaced, begin);
  }
  return written !== undefined && written < replaced;
}

/**
 * Why the write that was answered last is not the last one: it had been seen
 * before the other one began.
 */
function answeredLate<State, Operation>(
  model: Model<State, Operation>,
  calls: readonly Placeable<Operation>[],
  ends: readonly DeadEnd<State>[],
  focus: Focus,
): Cause | undefined {
  if (ends.length !== 2) return undefined;
  const [short, long] = ends.toSorted((a, b) =>
    a.order.length - b.order.length
  );
  if (short.order.some((id, i) => long.order[i] !== id)) return undefined;
  const [early, witness, ...later] = long.order.slice(short.order.length);
  const [last] = makersOf(model, calls, long);
  if (witness !== short.next || !later.includes(last)) return undefined;
  const end = (id: number) => calls[id].complete?.index ?? NaN;
  const isLate = end(witness) < calls[last].invoke.index &&
    end(last) < end(early);
  const [wrote, saw, replaced] = [early, witness, last].map((id) =>
    say`${actor(calls[id].invoke)} ${deedOf(calls[id], focus)}`
  );
  return !isLate ? undefined : {
    type: "answered-late",
    text:
      say`First ${wrote}, though that was answered later: ${saw} already before ${replaced}.`,
  };
}

/** Who made the state in which an order ends. */
function makersOf<State, Operation>(
  model: Model<State, Operation>,
  calls: readonly Placeable<Operation>[],
  { order }: DeadEnd<State>,
): readonly number[] {
  const since = order.findLastIndex((id) =>
    model.result?.(calls[id].operation) !== undefined
  );
  return order.slice(Math.max(0, since))
    .filter((id) => model.isRead?.(calls[id].operation) !== true);
}

/**
 * What each order comes to; they are told apart by where they part.
 *
 * @returns undefined if that doesn't tell them apart, or if they are too many
 */
function tellCases<State, Operation>(
  model: Model<State, Operation>,
  calls: readonly Placeable<Operation>[],
  ends: readonly DeadEnd<State>[],
  focus: Focus,
): Sentence[] | undefined {
  const deed = (id: number) =>
    say`${actor(calls[id].invoke)} ${deedOf(calls[id], focus)}`;
  const orders = ends.map(({ order, next }) => [...order, next]);
  const parting = orders[0].findIndex((id, i) =>
    orders.some((order) => order[i] !== id)
  );
  const cases = ends.map(({ state, next }, i) => {
    const was = stateWords(model, state);
    return { first: orders[i][parting], next, was };
  });
  const [{ next, was }] = cases;
  if (cases.every((it) => it.next === next && it.was === was)) {
    return [say`${capital(was)} when ${deed(next)}.`];
  }
  const told = new Map<number, Sentence>();
  for (const { first, next, was } of cases) {
    const then = first === next ? say`then` : say`when ${deed(next)}`;
    const text = say`If ${deed(first)} first, ${was} ${then}.`;
    const other = told.get(first);
    if (other && plain(other) !== plain(text)) return undefined;
    told.set(first, text);
  }
  return told.size > MOST_CASES ? undefined : [...told.values()];
}

/** What was, such as `the value was 5`. */
function stateWords<State, Operation>(
  model: Model<State, Operation>,
  state: State,
): string {
  const now = model.describeState?.(state) ??
    `the state is ${stringifyJson(state)}`;
  return now.replace(
    / (is|has|holds) /,
    (_, verb: string) => ` ${past[verb]} `,
  );
}

const past: Readonly<Record<string, string>> = {
  is: "was",
  has: "had",
  holds: "held",
};

/** What is known without a search. */
export function tellMisfits<Operation>(
  part: Part<Operation, unknown>,
  { why, stuck }: Shortcut,
): Description {
  const focus = focusOf(part);
  const calls = stuck.map((id) => part.calls[id]);
  return {
    headline: say`${capital(why)}${at(part)}`,
    steps: tellCalls(calls, focus),
  };
}

/** Reads of what was written by operations that are recorded as failed. */
export function tellFailedWriters<Operation>(
  part: Part<Operation, unknown>,
  failed: readonly Placeable<Operation>[],
  readers: readonly Placeable<Operation>[],
  value: unknown,
): Description {
  const focus = focusOf(part);
  const cause = causeIn(failed);
  return {
    headline: say`A read returned ${token(value)}, whose write had failed`,
    steps: tellCalls([...failed, ...readers], focus),
    ...(cause && { cause }),
  };
}

/**
 * A read that found nothing where something was.
 *
 * @param writer who had written it, if not what was before
 */
export function tellForgotten<Operation>(
  part: Part<Operation, unknown>,
  writer: Placeable<Operation> | undefined,
  reader: Placeable<Operation>,
): Description {
  const focus = focusOf(part);
  const who = capital(actor(reader.invoke));
  const deed = `found nothing${at(part)}`;
  return {
    headline: fitting(
      say`${who} ${deed}, though something was written`,
      say`${reader.invoke.node ?? who} ${deed} after a write`,
    ),
    steps: tellCalls(writer ? [writer, reader] : [reader], focus),
  };
}

/** Why nothing is decided. */
export function tellUndecided<Operation>(
  part: Part<Operation, unknown>,
  stuck: readonly number[],
): Description {
  const { calls } = part;
  const open = calls.filter(({ complete }) => complete === undefined).length;
  return {
    headline: say`Undecided${at(part)}: too many operations overlapped`,
    steps: stuck.slice(0, 1).map((id) =>
      stepOf(
        calls[id],
        say`Up to operation ${
          calls[id].invoke.index
        }, nothing wrong was found.`,
      )
    ),
    cause: {
      type: "too-many-possibilities",
      text: open === 0
        ? say`Use fewer clients, or more keys.`
        : say`${open} operations may have worked or not: use fewer clients, or more keys.`,
    },
  };
}

/** What some did, in the order of time. */
const tellCalls = (
  calls: readonly Placeable<unknown>[],
  focus: Focus,
): Step[] =>
  calls.map((it) => stepOf(it, tellOperation(it, focus)))
    .sort((a, b) => a.at - b.at);

const focusOf = ({ key }: Part<unknown, unknown>): Focus => ({
  key: key === undefined ? undefined : parseJson(key),
  values: [],
});

/** Where it was, if operations name a key. */
function at({ key, calls: [{ invoke }] }: Part<unknown, unknown>): string {
  const name = Array.isArray(invoke.value) ? invoke.value[0] : undefined;
  return key === undefined || canonicalJson(name ?? null) !== key
    ? ""
    : ` at ${nameOf(name)}`;
}
