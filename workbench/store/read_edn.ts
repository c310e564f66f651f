/**
 * Converts the values that {@linkcode parseEdn} returns to specific types.
 *
 * @module
 */
import { type Validity } from "@glomers/checkers/history";

export type EdnMap = { readonly [key: string]: unknown };

/** Returns a map's fields, or {} for any other value. */
export function mapOf(value: unknown): EdnMap {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return {};
  }
  return { ...value };
}

/** Converts a number, a bigint or a ratio such as 1/3 to a number. */
export function numberOf(value: unknown): number | undefined {
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return Number(value);
  const [, numerator, denominator] = /^(-?\d+)\/(\d+)$/.exec(`${value}`) ?? [];
  return numerator === undefined
    ? undefined
    : Number(numerator) / Number(denominator);
}

/** Converts the value of `:valid?`. Anything but a boolean is unknown. */
export function validityOf(value: unknown): Validity {
  return typeof value === "boolean" ? value : "unknown";
}
