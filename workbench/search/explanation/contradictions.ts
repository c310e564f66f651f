/**
 * Finds the other side of a violation in printed state.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { isObject } from "@glomers/maelstrom/basics";
import { type Moment } from "./moments.ts";

/** Returns the decisions that a node printed in a moment, by their keys. */
function decisionsOf({ steps }: Moment): [key: string, value: unknown][] {
  return steps.filter(({ event }) => event === "print")
    .flatMap(({ changes }) => changes)
    .flatMap(({ path: [name, key], after }): [string, unknown][] => {
      if (name !== "decided") return [];
      if (key !== undefined) return [[`${key}`, after]];
      return isObject(after) ? Object.entries(after) : [];
    });
}

/** Returns the first moment with a decision that a later moment contradicts. */
export function contradictedBy(
  later: Moment,
  moments: readonly Moment[],
): Moment[] {
  const decisions = new Map(decisionsOf(later));
  if (decisions.size === 0) return [];
  const first = moments.find((moment) =>
    moment.index < later.index &&
    decisionsOf(moment).some(([key, value]) =>
      decisions.has(key) && !sameJson(value, decisions.get(key))
    )
  );
  return first === undefined ? [] : [first];
}
