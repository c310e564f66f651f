/**
 * Recognizes deletes, which the checkers receive as writes of null, so that
 * findings can describe them as they were recorded.
 *
 * @module
 */
import { type Op } from "../history/history.ts";

/**
 * The field that is true in the invocation of a delete, or of a transaction
 * with a delete step.
 */
export const DELETES = "recordedAsDelete";

/**
 * Checks whether the writes of null in an invocation were recorded as deletes.
 */
export function recordsDeletes(invocation: Op): boolean {
  return invocation[DELETES] === true;
}

/** Returns the name by which findings refer to an operation's function. */
export function functionOf(invocation: Op): string {
  const isDelete = recordsDeletes(invocation) && invocation.f !== "txn";
  return isDelete ? "delete" : invocation.f;
}
