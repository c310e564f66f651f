/**
 * Turns a history that is already in the standard form into a verdict, without
 * creating its events. The result is the same as that of `checkRecording`.
 *
 * @module
 */
import { type CompactHistory } from "../compact/compact_history.ts";
import { abridge } from "../findings/abridge.ts";
import { withoutType, withTypes } from "../findings/types_differ.ts";
import { type StandardHistory } from "../normalize/standard/standard_registers.ts";
import { canonicalJson } from "../util/json.ts";
import { type Checker, type ModelOptions } from "./definition.ts";
import { type CheckedHistory } from "./pipeline.ts";

/**
 * Checks a history against a model. Returns undefined if the model cannot check
 * the compact form or lacks one of the history's functions.
 */
export function checkStandard(
  { history, notes, functions }: StandardHistory,
  { schema, checkCompact }: Checker,
  options: ModelOptions,
): CheckedHistory<CompactHistory> | undefined {
  if (checkCompact === undefined || typeof schema === "string") {
    return undefined;
  }
  const declared = new Set(Object.keys(schema.operations));
  if (!functions.isSubsetOf(declared)) return undefined;
  let result = checkCompact(history, options);
  if (result.valid !== true && mayHaveChangedTypes(history)) {
    result = withTypes(history.events(), result);
  }
  return { history, options, result: abridge(result), notes: abridge(notes) };
}

/**
 * Checks whether two values could differ only in their encoding. All values of
 * a standard history have one type, so this requires a string such as `"2.0"`.
 */
function mayHaveChangedTypes({ records }: CompactHistory): boolean {
  return records.pool.values.some((value) =>
    typeof value === "string" && withoutType(canonicalJson(value)) !== value
  );
}
