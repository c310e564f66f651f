/**
 * Draws the data of a plot: its series, and the marks that a caller paints.
 *
 * @module
 */
import type uPlot from "uplot";
import { type Colors } from "../ui/colors.ts";
import { type LineStyle, type PointStyle } from "./marks.ts";

export const FONT = "12px system-ui, sans-serif";

/** How far marks may extend below the plotting area, in CSS pixels. */
const OVERHANG = 4;

/** One series of a plot. */
export interface PlotSeries {
  readonly values: readonly (number | null)[];
  readonly style: LineStyle | PointStyle;
}

/** The conversion from data to a position on the canvas, in CSS pixels. */
export interface Scales {
  x(time: number): number;
  y(value: number): number;
}

/** The drawing context and bounds of the plotting area, in CSS pixels. */
export interface Field extends Scales {
  readonly context: CanvasRenderingContext2D;
  readonly colors: Colors;
  readonly left: number;
  readonly right: number;
}

/**
 * The number of points per partial path. Paths are built in parts because
 * Chromium becomes slower at extending a path as the path grows.
 */
const PART = 100;

export function seriesOf({ style }: PlotSeries, colors: Colors): uPlot.Series {
  const stroke = colors[style.color];
  if ("dash" in style) {
    return {
      stroke,
      width: style.width,
      dash: [...style.dash],
      points: { show: false },
      spanGaps: false,
    };
  }
  return {
    stroke,
    fill: stroke,
    alpha: style.opacity ?? 1,
    width: 1,
    points: { show: false },
    paths(plot, series) {
      const [times, values] = [plot.data[0], plot.data[series]];
      const [fill, stroke] = [new Path2D(), new Path2D()];
      for (let start = 0; start < values.length; start += PART) {
        const [filled, outline] = [new Path2D(), new Path2D()];
        values.slice(start, start + PART).forEach((value, i) => {
          if (value === null || value === undefined) return;
          const x = plot.valToPos(times[start + i], "x", true);
          style.mark(filled, outline, x, plot.valToPos(value, "y", true));
        });
        fill.addPath(filled);
        stroke.addPath(outline);
      }
      return { fill, stroke };
    },
  };
}

export function scalesOf(plot: uPlot): Scales {
  return {
    x: (time) => plot.valToPos(time, "x", true) / devicePixelRatio,
    y: (value) => plot.valToPos(value, "y", true) / devicePixelRatio,
  };
}

/**
 * Calls `paint` with a context that is clipped to the plotting area and scaled
 * to CSS pixels.
 */
export function paintMarks(
  plot: uPlot,
  colors: Colors,
  paint: (field: Field) => void,
): void {
  const { ctx: context, bbox } = plot;
  const left = bbox.left / devicePixelRatio;
  const width = bbox.width / devicePixelRatio;
  const bottom = (bbox.top + bbox.height) / devicePixelRatio;
  context.save();
  context.scale(devicePixelRatio, devicePixelRatio);
  context.beginPath();
  context.rect(left, 0, width, bottom + OVERHANG);
  context.clip();
  context.font = FONT;
  context.lineWidth = 1;
  context.textAlign = "center";
  context.textBaseline = "alphabetic";
  context.fillStyle = colors.soft;
  context.strokeStyle = colors.line;
  paint({
    context,
    colors,
    left,
    right: left + width,
    ...scalesOf(plot),
  });
  context.restore();
}

/** Draws a filled circle or a ring. */
export function dot(
  { context }: Pick<Field, "context">,
  x: number,
  y: number,
  radius: number,
  isFilled: boolean,
): void {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  if (isFilled) context.fill();
  else context.stroke();
}
