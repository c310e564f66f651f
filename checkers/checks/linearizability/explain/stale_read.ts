/**
 * Proves that a read returned a value that had already been overwritten.
 *
 * @module
 */
import { type Model } from "../model.ts";
import { type Violation } from "./first_violation.ts";

/**
 * The operations that prove that a read is stale, as indices into the list of
 * intervals.
 */
export interface StaleRead {
  /**
   * The last write of the value that was read, or undefined if the read
   * returned the initial value.
   */
  readonly writer: number | undefined;
  /**
   * A write of a different value. It began after every write of the value that
   * was read had completed, and it completed before the read began.
   */
  readonly overwriter: number;
}

/**
 * Tries to prove that the violation's last operation, which must be a read, is
 * stale. Returns undefined if it finds no proof.
 */
export function proveStale<State, Operation>(
  model: Model<State, Operation>,
  { intervals, last }: Violation<Operation>,
): StaleRead | undefined {
  const read = intervals[last];
  const explains = (state: State): boolean =>
    model.step(state, read.operation) !== undefined;
  let writer: number | undefined;
  let writtenAt = -Infinity;
  let overwriter: number | undefined;
  for (const [id, { operation, end = Infinity }] of intervals.entries()) {
    if (model.isRead?.(operation)) continue;
    const state = model.result?.(operation);
    // If an update's result depends on the previous state, as with an append,
    // the update could have produced the value that was read, so no proof is
    // possible.
    if (state === undefined) return undefined;
    if (!explains(state)) {
      if (end < read.begin) overwriter = id;
    } else if (end > writtenAt) {
      writer = id;
      writtenAt = end;
    }
  }
  if (writer === undefined && !explains(model.init)) return undefined;
  return overwriter !== undefined && writtenAt < intervals[overwriter].begin
    ? { writer, overwriter }
    : undefined;
}
