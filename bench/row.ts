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
  /** The origin of the target, such as another tool or a published number. */
  readonly peer: string;
  readonly pass: boolean;
}

type Measured = Pick<Row, "area" | "figure" | "value" | "unit" | "peer">;

export function atMost(limit: number, row: Measured): Row {
  return { ...row, target: `<= ${limit}`, pass: row.value <= limit };
}

export function atLeast(limit: number, row: Measured): Row {
  return { ...row, target: `>= ${limit}`, pass: row.value >= limit };
}

/** Creates a row that is only informative and always passes. */
export function noTarget(row: Measured): Row {
  return { ...row, target: "-", pass: true };
}
