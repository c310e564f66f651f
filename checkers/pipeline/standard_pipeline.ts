/**
 * Turns a history that is already in the standard form into a verdict, without
 * creating its events. The result is the same as that of the general rules.
 *
 * @module
 */
import { type CompactHistory } from "../history/compact/compact_history.ts";
import { abridge } from "../findings/abridge.ts";
import { withNearbyFaults } from "../findings/nearby_faults.ts";
import { withoutType, withTypes } from "../findings/types_differ.ts";
import { type StandardHistory } from "../reading/normalize/standard/standard_registers.ts";
import { canonicalJson } from "@glomers/common";
import {
  type Checker,
  type ModelOptions,
} from "../reading/models/definition.ts";
import { type CheckResult } from "../findings/result.ts";

/** Returns whether a model can check a history without normalizing it. */
export function canCheckStandard(
  { functions }: StandardHistory,
  { schema, checkCompact }: Checker,
): boolean {
  return checkCompact !== undefined && typeof schema !== "string" &&
    functions.isSubsetOf(new Set(Object.keys(schema.operations)));
}

/** Checks a history for which {@linkcode canCheckStandard} is true. */
export function checkStandard(
  history: CompactHistory,
  { name, checkCompact }: Checker,
  options: ModelOptions,
): CheckResult {
  if (checkCompact === undefined) {
    throw new TypeError(`${name} cannot check a history in columns`);
  }
  let result = checkCompact(history, options);
  if (result.valid !== true && mayHaveChangedTypes(history)) {
    result = withTypes(history.events(), result);
  }
  if (result.valid === false) {
    result = withNearbyFaults(history.faults(), result);
  }
  return abridge(result);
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
