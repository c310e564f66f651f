/**
 * Builds the verdicts of the checks that need no search.
 *
 * @module
 */
import { type Shortcut } from "../model.ts";

export const LINEARIZABLE: Shortcut = {
  linearizable: true,
  why: "",
  stuck: [],
};

/**
 * Returns an invalid verdict.
 *
 * @param witnesses the operations that demonstrate the violation. Undefined
 * entries and repetitions are omitted.
 */
export function violation(
  why: string,
  ...witnesses: readonly ({ readonly id: number } | undefined)[]
): Shortcut {
  const ids = witnesses.flatMap((witness) => witness?.id ?? []);
  return { linearizable: false, why, stuck: [...new Set(ids)] };
}
