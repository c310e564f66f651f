/**
 * Computes the figures of a stage's benchmark and compares them with limits.
 *
 * @module
 */
import { type Figures } from "@glomers/exercises";
import { type BasicFigures } from "@glomers/cluster";

const FIGURE_NAMES = ["msgsPerOp", "median", "max"] as const;

/**
 * Returns the worst value of each figure. A run in which no operation succeeded
 * has an infinite latency.
 */
export function worstFigures(runs: readonly BasicFigures[]): Figures {
  const latencies = runs.map(({ stable, latency }) => stable ?? latency);
  return {
    msgsPerOp: Math.max(...runs.map(({ msgsPerOp = 0 }) => msgsPerOp)),
    median: Math.max(...latencies.map((times) => times?.median ?? Infinity)),
    max: Math.max(...latencies.map((times) => times?.max ?? Infinity)),
  };
}

/** Returns the names of the figures that are not below their limits. */
export function exceededLimits(
  figures: Figures,
  limits: Partial<Figures> = {},
): (keyof Figures)[] {
  return FIGURE_NAMES.filter((name) => {
    const limit = limits[name];
    return limit !== undefined && figures[name] >= limit;
  });
}
