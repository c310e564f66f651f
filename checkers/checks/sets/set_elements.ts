/**
 * Extracts the adds and reads from the history of a grow-only set.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import {
  type History,
  type Op,
  type Pair,
  pairs,
} from "../../history/history.ts";

/**
 * The identity of an element. A number identifies itself, and any other value
 * is identified by its canonical JSON.
 */
export type ElementKey = number | string;

export const keyOf = (value: unknown): ElementKey =>
  typeof value === "number" ? value : canonicalJson(value);

/** All attempts to add an element. */
export interface Added {
  readonly value: unknown;
  /** The number of attempts. */
  attempts: number;
  /** The invocation of the first attempt. */
  readonly first: Op;
  /** The invocation of the first attempt that did not fail. */
  begin?: Op;
  /** The first acknowledgment. */
  end?: Op;
}

/** A successful read. */
export interface SetRead {
  readonly invoke: Op;
  readonly complete: Op;
  /** The distinct elements. */
  readonly shown: ReadonlySet<ElementKey>;
  /** The list that the read returned. */
  readonly values: readonly unknown[];
}

export interface SetElements {
  readonly added: ReadonlyMap<ElementKey, Added>;
  /** The reads, in order of completion. */
  readonly reads: readonly SetRead[];
}

/**
 * Returns the adds and reads of a history.
 *
 * @param add the name (`f`) of the operation that adds an element
 */
export function setElements(history: History, add: string): SetElements {
  const calls = pairs(history);
  return { added: addsOf(calls, add), reads: readsOf(calls) };
}

/**
 * Groups the add operations by element. `add` is the name of that operation.
 */
export function addsOf(
  calls: readonly Pair[],
  add: string,
): SetElements["added"] {
  const added = new Map<ElementKey, Added>();
  for (const { invoke, complete } of calls) {
    if (invoke.f !== add) continue;
    const element = added.getOrInsertComputed(
      keyOf(invoke.value),
      (): Added => ({ value: invoke.value, attempts: 0, first: invoke }),
    );
    element.attempts++;
    if (complete?.type !== "fail") element.begin ??= invoke;
    if (complete?.type !== "ok") continue;
    if (!element.end || complete.index < element.end.index) {
      element.end = complete;
    }
  }
  return added;
}

/** Returns the successful reads whose result is a list. */
export function readsOf(calls: readonly Pair[]): SetElements["reads"] {
  const reads: SetRead[] = [];
  for (const { invoke, complete } of calls) {
    if (invoke.f !== "read" || complete?.type !== "ok") continue;
    const values = complete.value;
    if (!Array.isArray(values)) continue;
    const shown = new Set(values.map(keyOf));
    reads.push({ invoke, complete, shown, values });
  }
  return reads.sort((a, b) => a.complete.index - b.complete.index);
}

/**
 * Returns the reason why a read must not contain an element, if there is one.
 */
export function whyImpossible(
  element: Added | undefined,
  read: Op,
): "unexpected" | "early" | "aborted" | undefined {
  if (element === undefined) return "unexpected";
  if (element.first.index > read.index) return "early";
  if (element.begin === undefined) return "aborted";
  return element.begin.index > read.index ? "aborted" : undefined;
}
