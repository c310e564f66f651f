/**
 * A chart with a time axis. The caller paints the data points on the chart's
 * canvas.
 *
 * @module
 */
import { useRef } from "preact/hooks";
import type uPlot from "uplot";
import { type View } from "../../diagram/view.ts";
import {
  type Chart,
  FONT,
  timeAxis,
  useChart,
  valueAxis,
} from "../../plots/chart.ts";
import { type Colors } from "../../ui/colors.ts";
import { ticks } from "../../ui/ticks.ts";

/** The space above and to the right of the plotting area, in CSS pixels. */
const PADDING = 8;

/**
 * The distance that marks may extend below the plotting area, in CSS pixels.
 */
const OVERHANG = 4;

/** The minimum distance between two grid lines, in CSS pixels. */
const GRID_SPACING = 36;

/**
 * The drawing context, bounds and scales of the plotting area. Coordinates are
 * in CSS pixels.
 */
export interface Field {
  readonly context: CanvasRenderingContext2D;
  readonly colors: Colors;
  readonly left: number;
  readonly right: number;
  x(time: number): number;
  y(value: number): number;
}

interface PlotProps {
  readonly height: number;
  readonly view: View;
  /** The values at the bottom and at the top of the vertical axis. */
  readonly low: number;
  readonly high: number;
  /**
   * Labels for the values 0, 1, 2 and so on of the vertical axis. By default,
   * the axis shows numbers.
   */
  readonly labels?: readonly string[];
  /** A description for screen readers. */
  readonly label: string;
  paint(field: Field): void;
  /** Handles a click at a position on the canvas. */
  pick?(x: number, y: number, field: Pick<Field, "x" | "y">): void;
}

export function Plot(props: PlotProps) {
  const { height, view, low, high, labels, label, paint, pick } = props;
  const ref = useRef<HTMLDivElement>(null);
  const plot = useChart(
    ref,
    (colors) => chartOf(props, colors),
    [height, view.start, view.end, low, high, labels, paint],
  );
  const onClick = ({ clientX, clientY }: MouseEvent) => {
    if (plot === undefined) return;
    const { left, top } = plot.root.getBoundingClientRect();
    pick?.(clientX - left, clientY - top, coordinatesOf(plot));
  };
  return (
    <div
      ref={ref}
      class={pick === undefined ? "plot" : "plot picked"}
      style={{ height: `${height}px` }}
      role="img"
      aria-label={`${label} The table below lists the same data.`}
      onClick={onClick}
    />
  );
}

function chartOf(props: PlotProps, colors: Colors): Chart {
  const { height, view, low, high, labels, paint } = props;
  const gridValues = (plot: uPlot): number[] => {
    const pixels = plot.bbox.height / devicePixelRatio;
    return labels?.map((_, i) => i) ??
      ticks(low, high, pixels / GRID_SPACING).filter(Number.isInteger);
  };
  return {
    // uPlot does not draw an axis for a scale without data, so pass two corners
    // of the chart as placeholder data.
    data: [[view.start, view.end], [low, high]],
    options: {
      height,
      padding: [PADDING, PADDING, 0, 0],
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { time: false, range: () => [view.start, view.end] },
        y: { range: () => [low, high] },
      },
      axes: [timeAxis(view, colors), {
        ...valueAxis(colors),
        splits: gridValues,
        values: (_, values) =>
          values.map((value) => labels?.[value] ?? value.toLocaleString("en")),
      }],
      series: [{}, { paths: () => null, points: { show: false } }],
      hooks: { draw: [(plot) => paintMarks(plot, colors, paint)] },
    },
  };
}

function coordinatesOf(plot: uPlot): Pick<Field, "x" | "y"> {
  return {
    x: (time) => plot.valToPos(time, "x", true) / devicePixelRatio,
    y: (value) => plot.valToPos(value, "y", true) / devicePixelRatio,
  };
}

/**
 * Calls `paint` with a context that is clipped to the plotting area and scaled
 * to CSS pixels.
 */
function paintMarks(
  plot: uPlot,
  colors: Colors,
  paint: PlotProps["paint"],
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
    ...coordinatesOf(plot),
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
