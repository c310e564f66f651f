/**
 * Looks up the operations, faults and messages that a finding refers to. A
 * finding identifies them by history index or journal ID, whereas the report
 * identifies them by their position in the lists of a `RunDocument`.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { countLeading } from "@glomers/common";
import { type Messages, type Operation, type RunDocument } from "./document.ts";

type Operations = readonly Pick<Operation, "index" | "completed">[];

const positionsCache = new WeakMap<Operations, ReadonlyMap<number, number>>();

/**
 * Returns the position of the operation whose invocation or completion has the
 * given history index.
 */
export function operationPosition(
  { operations }: { readonly operations: Operations },
  index: number | undefined,
): number | undefined {
  if (index === undefined) return undefined;
  return positionsCache.getOrInsertComputed(operations, positionsOf).get(index);
}

function positionsOf(operations: Operations): ReadonlyMap<number, number> {
  const positions = new Map<number, number>();
  for (const [position, { index, completed }] of operations.entries()) {
    positions.set(index, position);
    if (completed !== undefined) positions.set(completed, position);
  }
  return positions;
}

/**
 * Returns the positions of the operations that the given history indices belong
 * to, without duplicates.
 */
export function operationPositions(
  run: { readonly operations: Operations },
  indices: readonly number[],
): number[] {
  const positions = indices.flatMap((index) =>
    operationPosition(run, index) ?? []
  );
  return [...new Set(positions)];
}

/**
 * Returns the position of the fault that begins or ends at the given history
 * index.
 */
export function faultPosition(
  { faults }: Pick<RunDocument, "faults">,
  event: number | undefined,
): number | undefined {
  if (event === undefined) return undefined;
  const position = faults.findIndex(({ index, endIndex }) =>
    index === event || endIndex === event
  );
  return position < 0 ? undefined : position;
}

/** Returns the journal ID of the message at the given position. */
export function messageId({ ids }: Messages, position: number): number {
  return ids?.[position] ?? position;
}

/**
 * Returns the position of the message with the given journal ID, or undefined
 * if the document omits that message.
 */
export function messagePosition(
  { messages }: Pick<RunDocument, "messages">,
  id: number | undefined,
): number | undefined {
  if (messages === undefined || id === undefined) return undefined;
  const { count } = messages;
  const position = countLeading(count, (i) => messageId(messages, i) < id);
  const exists = position < count && messageId(messages, position) === id;
  return exists ? position : undefined;
}

/**
 * Returns the value that a finding is about, if it is a number or a string. The
 * report can show the route of only such values.
 */
export function subjectOf(
  finding: Finding | undefined,
): string | number | undefined {
  const value = finding?.subject?.value;
  return typeof value === "number" || typeof value === "string"
    ? value
    : undefined;
}
