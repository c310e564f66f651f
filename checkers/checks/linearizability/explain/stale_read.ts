/**
 * Proves that a read returned a value that had already been overwritten.
 *
 * @module
 */
import { type Model } from "../model.ts";
import { type Budget } from "./budget.ts";
import { type Violation } from "./first_violation.ts";

/**
 * The operations that prove that a read is stale, as indices into the list of
 * intervals.
 */
export interface StaleRead {
  /**
   * The last write of the value that was read, or of a value from which it can
   * derive, as by appends. Undefined if only the initial value qualifies.
   */
  readonly writer: number | undefined;
  /**
   * A write of a different value. It began after every such write had
   * completed, and it completed before the read began.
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
  budget: Budget,
): StaleRead | undefined {
  const read = intervals[last];
  const matches = (state: State): boolean =>
    model.step(state, read.operation) !== undefined;
  // If an update's result depends on the previous state, as with an append,
  // other states could also have led to the value that was read.
  const hasDerived = intervals.some(({ operation }) =>
    !model.isRead?.(operation) && model.result?.(operation) === undefined
  );
  const explains = (state: State): boolean =>
    hasDerived
      ? model.mayLeadTo?.(state, read.operation) ?? true
      : matches(state);
  let writer: number | undefined;
  let writtenAt = -Infinity;
  let overwriter: number | undefined;
  for (const [id, { operation, end = Infinity }] of intervals.entries()) {
    if (model.isRead?.(operation)) continue;
    const state = model.result?.(operation);
    if (state === undefined) continue;
    if (!explains(state)) {
      if (end < read.begin) overwriter = id;
    } else if (end > writtenAt) {
      writer = id;
      writtenAt = end;
    }
  }
  if (writer === undefined && !explains(model.init)) return undefined;
  if (overwriter === undefined || writtenAt >= intervals[overwriter].begin) {
    return undefined;
  }
  if (!hasDerived) return { writer, overwriter };
  // A value is stale only if the object could have had it before the overwrite.
  const earlier = intervals.with(last, { ...read, begin: intervals[0].begin })
    .sort((a, b) => a.begin - b.begin);
  return budget.isLinearizable(model, earlier) === true
    ? { writer, overwriter }
    : undefined;
}
