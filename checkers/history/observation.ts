/**
 * Represents the state in which a write found its key. A previous value, a
 * condition, a count of rows and the result of a delete all take this form.
 *
 * @module
 */
import { type Op } from "./history.ts";

/** The state of a key just before a write, as far as the write reveals it. */
export type Seen = "absent" | "present" | { readonly value: unknown };

/** The evidence that one write provides. */
export interface Observation {
  /** The write's recorded function, in lower case, such as `insert`. */
  readonly f: string;
  /** The state, or undefined if only the function is known. */
  readonly seen: Seen | undefined;
  /** Whether the write changed nothing. In a transaction, it then has no step. */
  readonly isRefused?: boolean;
  /** The rows that a statement found, if the whole log creates fewer for its key. */
  readonly surplus?: { readonly found: number; readonly created: number };
  /** The key, in a transaction. */
  readonly key?: unknown;
  /** The number of steps that precede the write, in a transaction. */
  readonly step?: number;
}

/** The field of an invocation that lists the observations of its writes. */
export const OBSERVATIONS = "observedByWrites";

/** The anomaly of transactions that only their observations refute. */
export const IMPOSSIBLE_WRITE = "impossible-write";

const NONE: readonly Observation[] = [];

export function observationsOf(invocation: Op): readonly Observation[] {
  const observations = invocation[OBSERVATIONS];
  return Array.isArray(observations) ? observations : NONE;
}
