/**
 * Proves that a read returned a value that had already been overwritten.
 *
 * @module
 */
import { type Model } from "../model.ts";
import { type Violation } from "./first_violation.ts";

/** The positions of the operations that show a read to be stale. */
export interface StaleRead {
  /**
   * The last write of the value that was read, or undefined if the read
   * returned the initial value.
   */
  readonly writer: number | undefined;
  /**
   * A write of another value that began after every write of this value had
   * completed, and that completed before the read began.
   */
  readonly overwriter: number;
}

/** Returns the proof that the last operation, a read, is stale, if there is one. */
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
    // An operation such as an append could have produced any value.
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
