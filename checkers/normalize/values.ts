/**
 * Predicates for the shapes of recorded values.
 *
 * @module
 */
import { isObject } from "../../lib/shapes.ts";
import { type Fields } from "../formats/format.ts";
import { floatText } from "../util/json.ts";

export function isNothing(value: unknown): value is null | undefined {
  return value === undefined || value === null;
}

/** Checks for an object with fields. A float such as 2.0 is not one. */
export function isRecord(value: unknown): value is Fields {
  return isObject(value) && floatText(value) === undefined;
}

export function isScalar(value: unknown): boolean {
  return !isNothing(value) && !Array.isArray(value) && !isRecord(value);
}

/** Checks for the default that a language such as Go gives an unset field. */
export function isZeroValue(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isRecord(value) ? Object.keys(value).length === 0 : !value;
}

/** Checks for `null`, or a list with a `null` that a result will fill in. */
export function hasPlaceholder(value: unknown): boolean {
  return value === null || Array.isArray(value) && value.some(hasPlaceholder);
}
