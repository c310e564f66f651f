/** Converts a program's error into a mark for the editor. @module */
import { type ErrorReport } from "../../run/protocol.ts";
import { type Mark } from "./text_editor.ts";

/**
 * Returns the position and message of a failure for the editor to highlight, if
 * the failure is in the file at `path`.
 */
export function markOf(
  failure: ErrorReport | undefined,
  path: string,
): Mark | undefined {
  if (failure?.line === undefined || failure.file !== path) return undefined;
  const { line, column, message } = failure;
  return { line, column, message };
}
