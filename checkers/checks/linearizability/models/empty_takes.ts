/**
 * Checks whether a queue could really have been empty each time a dequeue
 * returned nothing. The check needs no search, but it requires that no element
 * be enqueued more than once.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type Interval, type Shortcut } from "../model.ts";

/**
 * An operation on a queue or stack. A put is an enqueue or a push, and a take
 * is a dequeue or a pop.
 */
export interface ElementOperation {
  /**
   * The kind of operation. `empty` is a completed take that returned `null`.
   */
  readonly f: "put" | "take" | "empty";
  /** The element as JSON, or null if there is none or it is unknown. */
  readonly element: string | null;
}

/**
 * The representation of an enqueued `null`. Dequeuing this element is
 * indistinguishable from finding the queue empty.
 */
export const NULL_ELEMENT = "null";

/** The words with which an explanation refers to a queue or a stack. */
export interface Words {
  readonly put: string;
  readonly take: string;
  readonly added: string;
  readonly removed: string;
  /** The preposition and noun for the location of an element. */
  readonly inside: string;
}

export const QUEUE_WORDS: Words = {
  put: "enqueue",
  take: "dequeue",
  added: "enqueued",
  removed: "dequeued",
  inside: "in the queue",
};

export const STACK_WORDS: Words = {
  put: "push",
  take: "pop",
  added: "pushed",
  removed: "popped",
  inside: "on the stack",
};

/** An operation with its position in the list of intervals. */
export type Numbered = Interval<ElementOperation> & { readonly id: number };

/** The operations on a queue in which each element is enqueued once. */
export interface QueueOperations {
  readonly puts: ReadonlyMap<string | null, Numbered>;
  /** The first completed take of each element. */
  readonly takes: ReadonlyMap<string | null, Numbered>;
  /** A completed take of an element that was already taken. */
  readonly repeated: Numbered | undefined;
  readonly indeterminateTakes: readonly Numbered[];
  readonly empties: readonly Numbered[];
}

/**
 * Groups operations by kind. Returns undefined if the enqueued elements cannot
 * be distinguished from each other or from an empty result.
 */
export function queueOperations(
  intervals: readonly Interval<ElementOperation>[],
): QueueOperations | undefined {
  const puts = new Map<string | null, Numbered>();
  const takes = new Map<string | null, Numbered>();
  const indeterminateTakes: Numbered[] = [];
  const empties: Numbered[] = [];
  let repeated: Numbered | undefined;
  for (const [id, interval] of intervals.entries()) {
    const { operation: { f, element }, end } = interval;
    const numbered = { ...interval, id };
    if (f === "put") {
      if (puts.has(element)) return undefined;
      puts.set(element, numbered);
    } else if (f === "empty") empties.push(numbered);
    else if (end === undefined) indeterminateTakes.push(numbered);
    else if (element === null) return undefined;
    else if (takes.has(element)) repeated ??= numbered;
    else takes.set(element, numbered);
  }
  if (empties.length > 0 && puts.has(NULL_ELEMENT)) return undefined;
  return { puts, takes, repeated, indeterminateTakes, empties };
}

/**
 * Maps each element to the take that removed it. If an element's put was
 * acknowledged but no completed take returned the element, an indeterminate
 * take is assumed to have removed it. The earliest such take is matched with
 * the oldest element, so that the queue becomes empty as early as possible.
 */
export function withIndeterminateTakes(
  { puts, takes, indeterminateTakes }: QueueOperations,
): ReadonlyMap<string | null, Numbered> {
  const assigned = new Map(takes);
  const anonymous: Numbered[] = [];
  for (const take of indeterminateTakes.toSorted((a, b) => a.begin - b.begin)) {
    const { element } = take.operation;
    if (element === null) anonymous.push(take);
    else if (puts.get(element)?.end !== undefined) {
      assigned.getOrInsert(element, take);
    }
  }
  const remaining = [...puts]
    .filter(([element, { end }]) => end !== undefined && !assigned.has(element))
    .sort(([, a], [, b]) => (a.end ?? 0) - (b.end ?? 0));
  for (const [i, [element]] of remaining.slice(0, anonymous.length).entries()) {
    assigned.set(element, anonymous[i]);
  }
  return assigned;
}

/**
 * Maps each element to its completed take or else to the earliest indeterminate
 * take that could have removed it. One take may stand for many elements, so a
 * violation that remains does not depend on what the indeterminate takes did.
 */
export function withEarliestTakes(
  { puts, takes, indeterminateTakes }: QueueOperations,
): ReadonlyMap<string | null, Numbered> {
  if (indeterminateTakes.length === 0) return takes;
  const earliest = new Map(takes);
  for (const take of indeterminateTakes.toSorted((a, b) => a.begin - b.begin)) {
    const { element } = take.operation;
    if (element === null) {
      for (const other of puts.keys()) earliest.getOrInsert(other, take);
      break;
    }
    earliest.getOrInsert(element, take);
  }
  return earliest;
}

/** The period during which an element was definitely in the queue. */
interface Stay {
  readonly put: Numbered;
  readonly take: Numbered | undefined;
  readonly from: number;
  readonly until: number;
}

/** The maximum number of elements that an explanation names. */
const SHOWN = 3;

/**
 * Finds a take that returned nothing although the queue was never empty while
 * the take ran. An element is definitely present from the end of its put to the
 * start of the take that removes it. This period is called the element's stay.
 * An empty result is wrong if and only if the stays of all elements together
 * cover the whole duration of the take that returned it. The check runs in O(n
 * log n) time.
 */
export function findImpossibleEmpty(
  { puts, empties }: QueueOperations,
  takes: ReadonlyMap<string | null, Numbered>,
  words: Words = QUEUE_WORDS,
): Shortcut | undefined {
  if (empties.length === 0) return undefined;
  const periods = occupiedPeriods([...puts].map(([element, put]) => {
    const take = takes.get(element);
    const from = put.end ?? Infinity;
    return { put, take, from, until: take?.begin ?? Infinity };
  }));
  for (const { id, begin, end = Infinity } of empties) {
    const begun = countLeading(
      periods.length,
      (i) => periods[i][0].from < begin,
    );
    const period = periods[begun - 1];
    if (period === undefined || period[period.length - 1].until <= end) {
      continue;
    }
    const first = period.findLastIndex(({ from }) => from < begin);
    const last = period.findIndex(({ until }) => until > end);
    const cover = period.slice(first, Math.max(first, last) + 1);
    const shown = cover.slice(0, SHOWN);
    const elements = shown.map(({ put }) => put.operation.element).join(" or ");
    const more = cover.length > SHOWN ? " or a later element" : "";
    const witnesses = shown.flatMap(({ put, take }) =>
      take?.end === undefined ? [put.id] : [put.id, take.id]
    );
    return {
      linearizable: false,
      why:
        `a ${words.take} found nothing while ${elements}${more} was ${words.inside}`,
      stuck: [...witnesses, id],
    };
  }
  return undefined;
}

/**
 * Groups overlapping stays into chains, in which each stay ends later than the
 * previous one.
 */
function occupiedPeriods(stays: readonly Stay[]): Stay[][] {
  const periods: Stay[][] = [];
  let occupiedUntil = -Infinity;
  const certain = stays.filter(({ from, until }) => from < until);
  for (const stay of certain.sort((a, b) => a.from - b.from)) {
    if (stay.until <= occupiedUntil) continue;
    if (stay.from >= occupiedUntil) periods.push([]);
    periods[periods.length - 1].push(stay);
    occupiedUntil = stay.until;
  }
  return periods;
}
