/**
 * The `send` operations of a run.
 *
 * @module
 */
import { type Operation } from "../../run/document.ts";

/** A `send` operation. It has an offset if it was acknowledged. */
export interface Send {
  readonly operation: Operation;
  readonly key: unknown;
  readonly message: unknown;
  readonly offset?: number;
}

/**
 * Converts an operation to a list with one send, or to an empty list if the
 * operation is not a send.
 */
export function sendOf(operation: Operation): Send[] {
  const { f, type, value, result } = operation;
  const [, key, message] = firstStep(value);
  if (f !== "send" || key === undefined) return [];
  const [, , record] = firstStep(result);
  const offset = type === "ok" && Array.isArray(record) ? record[0] : undefined;
  return [{
    operation,
    key,
    message,
    offset: typeof offset === "number" ? offset : undefined,
  }];
}

/**
 * Returns the micro-operation in a value such as `[["send", key, message]]`.
 */
function firstStep(value: unknown): readonly unknown[] {
  return Array.isArray(value) && Array.isArray(value[0]) ? value[0] : [];
}
