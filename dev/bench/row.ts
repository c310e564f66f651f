/**
 * Defines a benchmark result, which is a measurement with its target.
 *
 * @module
 */

/** A measurement, its target, and whether it meets that target. */
export interface Row {
  /** The part of the project, such as `broadcast`. */
  readonly area: string;
  readonly figure: string;
  readonly value: number;
  readonly unit: string;
  /** The target as text, such as `<= 2.8`. */
  readonly target: string;
  /**
   * A note printed beside the result, such as the source of the target or
   * another tool's result.
   */
  readonly peer: string;
  /** The two figures behind a ratio, such as `1.2 s` and `Porcupine: 2.4 s`. */
  readonly sides?: { readonly ours: string; readonly theirs: string };
  /** A remark without which the published figure would mislead. */
  readonly caveat?: string;
  readonly pass: boolean;
}

type Measured = Pick<
  Row,
  "area" | "figure" | "value" | "unit" | "peer" | "sides"
>;

export function atMost(limit: number, row: Measured): Row {
  return { ...row, target: `<= ${limit}`, pass: row.value <= limit };
}

export function atLeast(limit: number, row: Measured): Row {
  return { ...row, target: `>= ${limit}`, pass: row.value >= limit };
}

/** Creates an informational row, which has no target and always passes. */
export function noTarget(row: Measured): Row {
  return { ...row, target: "-", pass: true };
}

const SIGNIFICANT_DIGITS = 3;

/** Formats a row's value with about three significant digits and its unit. */
export function formatValue(
  { value, unit }: Pick<Row, "value" | "unit">,
): string {
  const integerDigits = `${Math.trunc(Math.abs(value))}`.length;
  const digits = Math.max(0, SIGNIFICANT_DIGITS - integerDigits);
  return `${Number(value.toFixed(digits)).toLocaleString("en")} ${unit}`.trim();
}
