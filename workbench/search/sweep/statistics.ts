/**
 * Summarizes and compares the figures of runs with different seeds.
 *
 * @module
 */
import type { RunFigures } from "@glomers/cluster";
import { countLeading } from "@glomers/common";
import { type Figure, FIGURES } from "./figures.ts";

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** The quotient of two medians. */
export interface Ratio {
  /** Absent if only the divisor is 0. */
  readonly value?: number;
  /** Whether chance explains the difference. Absent if there are too few runs. */
  readonly isNoise?: boolean;
}

/** A value for each figure that was measured, by the figure's key. */
export type ByFigure<T> = Readonly<Record<string, T | undefined>>;

/** The smallest samples between which the test can find a difference. */
export const MIN_SAMPLE = 3;
/** The standard score that chance exceeds in 5% of all cases. */
const CRITICAL_SCORE = 1.96;

/** Returns the values of a figure in ascending order. */
const sampleOf = (
  figure: Figure,
  runs: readonly Partial<RunFigures>[],
): number[] =>
  runs.flatMap((run) => figure.read(run) ?? []).sort((a, b) => a - b);

/** Returns the median of a sorted sample. */
export function medianOf(sample: readonly number[]): number {
  const middle = (sample.length - 1) / 2;
  return (sample[Math.floor(middle)] + sample[Math.ceil(middle)]) / 2;
}

export function spreadsOf(
  runs: readonly Partial<RunFigures>[],
): ByFigure<Spread> {
  const spreads: Record<string, Spread> = {};
  for (const figure of FIGURES) {
    const sample = sampleOf(figure, runs);
    if (sample.length === 0) continue;
    const [min, max] = [sample[0], sample[sample.length - 1]];
    spreads[figure.key] = { median: medianOf(sample), min, max };
  }
  return spreads;
}

/** Returns undefined if either side has no runs. */
export function ratiosOf(
  runs: readonly Partial<RunFigures>[],
  baseline: readonly Partial<RunFigures>[],
): ByFigure<Ratio> | undefined {
  if (runs.length === 0 || baseline.length === 0) return undefined;
  const ratios: Record<string, Ratio> = {};
  for (const figure of FIGURES) {
    const [a, b] = [sampleOf(figure, runs), sampleOf(figure, baseline)];
    const size = Math.min(a.length, b.length);
    if (size === 0) continue;
    const value = medianOf(a) === medianOf(b) ? 1 : medianOf(a) / medianOf(b);
    ratios[figure.key] = {
      ...Number.isFinite(value) && { value },
      ...size >= MIN_SAMPLE && { isNoise: !differ(a, b) },
    };
  }
  return ratios;
}

/** Applies the Mann-Whitney U test, in its normal approximation. */
function differ(a: readonly number[], b: readonly number[]): boolean {
  const wins = (sample: readonly number[], others: readonly number[]): number =>
    sample.reduce(
      (sum, value) =>
        sum + countLeading(others.length, (i) => others[i] < value),
      0,
    );
  const variance = a.length * b.length * (a.length + b.length + 1) / 12;
  const deviation = Math.abs(wins(a, b) - wins(b, a)) / 2;
  return deviation > CRITICAL_SCORE * Math.sqrt(variance);
}
