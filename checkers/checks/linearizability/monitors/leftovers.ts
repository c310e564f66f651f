/**
 * Computes when the leftovers of a stack must have been removed. A leftover is
 * an element whose push completed and that no completed pop returned, so only
 * an indeterminate pop can have removed it.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type Numbered, type QueueOperations } from "../models/empty_takes.ts";
import { lifetimesOf, nest, type Segment } from "./nesting.ts";

/** The time by which the pop of a leftover has to begin. */
interface Due {
  /** A time after which the pop is certainly too late. */
  readonly deadline: number;
  /** An earlier time, up to which the pop is unlikely to delay another pop. */
  readonly target: number;
}

export interface Leftover extends Due {
  readonly push: Numbered;
}

const NEVER: Due = { deadline: Infinity, target: Infinity };

/**
 * Returns the leftovers that cannot stay on the stack, because they were pushed
 * onto an element that was popped, or before a pop that found the stack empty.
 * The completed operations on all other elements must be linearizable.
 */
export function leftoversOf(
  { puts, takes, empties }: QueueOperations,
): Leftover[] {
  const popped = lifetimesOf(puts, takes).filter(({ pop }) =>
    pop !== undefined
  );
  const { segments } = nest(popped);
  const dueByEmpty = emptyDeadlines(empties, segments);
  const pushes = [...puts.values()]
    .filter(({ operation }) => !takes.has(operation.element))
    .sort((a, b) => a.begin - b.begin);
  const leftovers: Leftover[] = [];
  /** The segments around the most recent one, from the outermost inward. */
  const open: Segment[] = [];
  let next = 0;
  for (const push of pushes) {
    const { begin, end } = push;
    if (end === undefined) continue;
    for (; next < segments.length && segments[next].from < begin; next++) {
      enter(open, segments[next]);
    }
    const depth = countLeading(open.length, (i) => open[i].until > end);
    const around: Segment | undefined = open[depth - 1];
    const due = dueByEmpty(end);
    const deadline = Math.min(due.deadline, around?.deadline ?? Infinity);
    const target = Math.min(due.target, around?.until ?? Infinity);
    if (deadline < Infinity) leftovers.push({ push, deadline, target });
  }
  return leftovers;
}

/** Adds a segment to a list of nested ones, whose deadlines it inherits. */
function enter(open: Segment[], segment: Segment): void {
  while (open.length > 0 && open[open.length - 1].until < segment.from) {
    open.pop();
  }
  const inherited = open.at(-1)?.deadline ?? Infinity;
  open.push({ ...segment, deadline: Math.min(segment.deadline, inherited) });
}

/**
 * Returns a function that computes when an element present at a given time
 * must be gone, so that the later pops that returned nothing are possible.
 */
function emptyDeadlines(
  empties: readonly Numbered[],
  segments: readonly Segment[],
): (time: number) => Due {
  const outermost: Segment[] = [];
  for (const segment of segments) {
    const occupiedUntil = outermost.at(-1)?.until ?? -Infinity;
    if (segment.from > occupiedUntil) outermost.push(segment);
  }
  const segmentAt = (time: number): Segment | undefined => {
    const begun = countLeading(
      outermost.length,
      (i) => outermost[i].from < time,
    );
    const segment: Segment | undefined = outermost[begun - 1];
    return segment !== undefined && time < segment.until ? segment : undefined;
  };
  // The stack cannot be empty during a segment, which narrows each interval.
  const dues = empties.filter(({ end }) => end !== undefined)
    .map(({ begin, end = Infinity }) => ({
      target: segmentAt(begin)?.until ?? begin,
      deadline: segmentAt(end)?.from ?? end,
    }))
    .sort((a, b) => a.target - b.target);
  for (let i = dues.length - 2; i >= 0; i--) {
    dues[i].deadline = Math.min(dues[i].deadline, dues[i + 1].deadline);
  }
  return (time) =>
    dues[countLeading(dues.length, (i) => dues[i].target < time)] ?? NEVER;
}
