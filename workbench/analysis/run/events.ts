/**
 * Lists the invocations and completions of a run's operations.
 *
 * @module
 */
import { type Operation, type RunDocument } from "./document.ts";

/** The invocation or completion of an operation. */
export interface OperationEvent {
  readonly operation: Operation;
  /** The operation's position in the run. */
  readonly at: number;
  readonly isEnd: boolean;
}

/** Returns the events in history order. */
export function eventsOf(
  { operations }: Pick<RunDocument, "operations">,
): OperationEvent[] {
  return operations.flatMap((operation, at) => [
    { index: operation.index, operation, at, isEnd: false },
    ...operation.completed === undefined
      ? []
      : [{ index: operation.completed, operation, at, isEnd: true }],
  ]).sort((a, b) => a.index - b.index);
}
