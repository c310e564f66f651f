/**
 * Plot styles that can be distinguished without color. A point's shape shows
 * the kind of operation, and its fill shows the outcome. Lines have different
 * dash patterns.
 *
 * @module
 */
import { type Outcome } from "./latency.ts";
import { type Colors } from "../ui/colors.ts";

type Point = readonly [x: number, y: number];

const regular = (corners: number, turn = 0): Point[] =>
  Array.from({ length: corners }, (_, i) => {
    const angle = (i / corners + turn) * 2 * Math.PI;
    return [Math.sin(angle), -Math.cos(angle)];
  });

/** Polygons centered on the origin, with a radius of about 1. */
const shapes: readonly (readonly Point[])[] = [
  regular(16),
  regular(4, 1 / 8).map(([x, y]) => [x * 1.2, y * 1.2]),
  regular(3).map(([x, y]) => [x * 1.25, y * 1.25]),
  regular(4).map(([x, y]) => [x * 1.2, y * 1.2]),
  regular(3, 1 / 2).map(([x, y]) => [x * 1.25, y * 1.25]),
  regular(5),
];

/** Returns the shape for the nth kind of operation. */
export const shapeOf = (kind: number): readonly Point[] =>
  shapes[kind % shapes.length];

/** The color of each outcome. */
export const outcomeColors: Readonly<Record<Outcome, keyof Colors>> = {
  ok: "foreground",
  info: "amber",
  fail: "soft",
};

export const outcomeLabels: Readonly<Record<Outcome, string>> = {
  ok: "ok",
  info: "indeterminate",
  fail: "failed",
};

/**
 * Returns the filled part of a shape: all of it for `ok`, half for `info` and
 * none for `fail`.
 */
export function filledPart(
  shape: readonly Point[],
  outcome: Outcome,
): readonly Point[] {
  if (outcome === "fail") return [];
  if (outcome === "ok") return shape;
  return shape.map(([x, y]) => [Math.min(0, x), y]);
}

/** The style of a line. */
export interface LineStyle {
  readonly color: keyof Colors;
  readonly width: number;
  /** The lengths of dashes and gaps, in pixels. */
  readonly dash: readonly number[];
}

/** The available styles, most prominent first. */
const lineStyles: readonly LineStyle[] = [
  { color: "foreground", width: 1.75, dash: [] },
  { color: "foreground", width: 1.25, dash: [5, 3] },
  { color: "soft", width: 1.25, dash: [] },
  { color: "foreground", width: 1.25, dash: [1.5, 2.5] },
  { color: "soft", width: 1.25, dash: [8, 3, 2, 3] },
  { color: "soft", width: 2.5, dash: [2, 4] },
];

export const lineStyle = (n: number): LineStyle =>
  lineStyles[n % lineStyles.length];

/** The style of the points in a scatter plot. */
export interface PointStyle {
  readonly color: keyof Colors;
  /** The opacity, from 0 to 1. @default 1 */
  readonly opacity?: number;
  /**
   * Adds a marker at (x, y), in device pixels, to the `fill` and `outline`
   * paths.
   */
  mark(fill: Path2D, outline: Path2D, x: number, y: number): void;
}

/** Returns the point style for a kind of operation and an outcome. */
export function pointStyle(
  kind: number,
  outcome: Outcome,
  { radius = 3, opacity = 1 } = {},
): PointStyle {
  const shape = shapeOf(kind);
  const filled = filledPart(shape, outcome);
  return {
    color: outcomeColors[outcome],
    opacity,
    mark(fill, outline, x, y) {
      trace(fill, filled, x, y, radius * devicePixelRatio);
      trace(outline, shape, x, y, radius * devicePixelRatio);
    },
  };
}

/** Adds a polygon to a path. */
export function trace(
  path: Path2D,
  corners: readonly Point[],
  x: number,
  y: number,
  radius: number,
): void {
  corners.forEach(([dx, dy], i) => {
    if (i === 0) path.moveTo(x + dx * radius, y + dy * radius);
    else path.lineTo(x + dx * radius, y + dy * radius);
  });
  if (corners.length > 0) path.closePath();
}
