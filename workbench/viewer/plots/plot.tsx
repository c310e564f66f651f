/**
 * A time-series plot of the whole run. Its time axis is aligned with that of
 * the run overview shown above the plot.
 *
 * @module
 */
import { useEffect, useRef } from "preact/hooks";
import type uPlot from "uplot";
import { type View, whole, zoom } from "../diagram/view.ts";
import { type Colors } from "../ui/colors.ts";
import { type TabProps } from "../report/actions.ts";
import { type Chart, timeAxis, useChart, valueAxis } from "./chart.ts";
import { drawFaults, stripsHeight } from "./faults.ts";
import { type LineStyle, type PointStyle } from "./marks.ts";

/** One series of a plot. */
export interface Column {
  readonly values: readonly (number | null)[];
  readonly style: LineStyle | PointStyle;
}

export interface PlotProps extends TabProps {
  /** The description for screen readers. */
  readonly label: string;
  readonly height: number;
  /** The x values in ms, in ascending order. */
  readonly times: readonly number[];
  readonly columns: readonly Column[];
  /** Formats an axis value, including its unit. */
  text(value: number): string;
  /** Whether the y axis is logarithmic, which requires positive values. */
  readonly isLog?: boolean;
  /**
   * Called with the index into `times` at the pointer's position, or with
   * undefined if the pointer is not over any data.
   */
  hover?(at: number | undefined): void;
  /** Selects the point near a click. Returns false if there is none. */
  pick?(
    time: number,
    value: number,
    perPixel: { time: number; value: number },
  ): boolean;
}

export function Plot(props: PlotProps) {
  const { run, view, times, columns, label, height } = props;
  const ref = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const plot = useChart(ref, (colors) => ({
    options: optionsOf(latest, colors),
    data: [[...times], ...columns.map(({ values }) => [...values])],
  }), [run, times, columns, height]);

  useEffect(() => plot && handlePointer(plot, latest), [plot]);

  const bounds = whole(run.duration);
  const isWhole = view.end - view.start > (bounds.end - bounds.start) * 0.999;
  const share = (time: number) =>
    (time - bounds.start) / (bounds.end - bounds.start) * 100;
  return (
    <div class="chart" style={{ height: `${height}px` }}>
      <div ref={ref} role="img" aria-label={label} />
      <div class="chart-window" aria-hidden="true">
        {!isWhole && (
          <div
            style={{
              left: `${share(view.start)}%`,
              width: `${share(view.end) - share(view.start)}%`,
            }}
          />
        )}
      </div>
    </div>
  );
}

type Latest = { readonly current: PlotProps };

function optionsOf(latest: Latest, colors: Colors): Chart["options"] {
  const { run, columns, height, isLog, text } = latest.current;
  const { start, end } = whole(run.duration);
  return {
    height,
    padding: [stripsHeight(run.faults) + 6, 0, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      drag: { x: false, y: false },
      points: { show: false },
    },
    scales: {
      x: { time: false, range: () => [start, end] },
      y: isLog
        ? { distr: 3, range: (_, low, high) => decades(low, high) }
        : { range: (_, __, high) => [0, Math.max(1, (high ?? 0) * 1.08)] },
    },
    axes: [timeAxis({ start, end }, colors), {
      ...valueAxis(colors),
      ...isLog
        ? {
          splits: (_: uPlot, __: number, low: number, high: number) =>
            powers(low, high),
          filter: (_: uPlot, values: number[]) => values,
        }
        : {},
      values: (_, values) => values.map(text),
    }],
    series: [{}, ...columns.map((column) => seriesOf(column, colors))],
    hooks: {
      drawClear: [(plot) => drawFaults(plot, run, colors)],
      setCursor: [
        ({ cursor: { idx, left = -1 } }) =>
          latest.current.hover?.(left < 0 ? undefined : idx ?? undefined),
      ],
    },
  };
}

/**
 * The number of points per partial path. Paths are built in parts because
 * Chromium becomes slower at extending a path as the path grows.
 */
const PART = 100;

function seriesOf({ style }: Column, colors: Colors): uPlot.Series {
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

/**
 * Returns an axis range that contains all values, rounded outward to powers of
 * ten.
 */
function decades(low: number | null, high: number | null): [number, number] {
  const first = Math.floor(Math.log10(low ?? 1) + 1e-9);
  const last = Math.ceil(Math.log10((high ?? 1) * 1.05));
  // Leave a margin so that the lowest points are not clipped.
  return [10 ** first * 0.75, 10 ** Math.max(first + 1, last)];
}

function powers(low: number, high: number): number[] {
  const first = Math.ceil(Math.log10(low));
  const count = Math.round(Math.log10(high)) - first + 1;
  return Array.from({ length: count }, (_, i) => 10 ** (first + i));
}

/**
 * Installs the plot's pointer handlers. Dragging zooms the space-time diagram
 * to the dragged time range. Clicking selects a nearby point or, if there is
 * none, centers the diagram on the clicked time.
 */
function handlePointer(plot: uPlot, latest: Latest): () => void {
  const { over } = plot;
  const down = (event: PointerEvent) => {
    if (event.button !== 0) return;
    const { clientX } = event;
    const from = event.offsetX;
    over.setPointerCapture(event.pointerId);
    const width = (to: PointerEvent) => to.clientX - clientX;
    const move = (to: PointerEvent) => {
      const by = width(to);
      plot.setSelect({
        left: Math.min(from, from + by),
        width: Math.abs(by) > 3 ? Math.abs(by) : 0,
        top: 0,
        height: over.clientHeight,
      }, false);
    };
    const end = (to: PointerEvent) => {
      over.removeEventListener("pointermove", move);
      over.removeEventListener("pointerup", end);
      over.removeEventListener("pointercancel", end);
      plot.setSelect({ left: 0, width: 0, top: 0, height: 0 }, false);
      if (to.type === "pointercancel") return;
      const { run, view, actions, pick } = latest.current;
      const timeAt = (x: number) => plot.posToVal(x, "x");
      const by = width(to);
      if (Math.abs(by) > 3) {
        const ends = [timeAt(from), timeAt(from + by)];
        const stretch: View = {
          start: Math.min(...ends),
          end: Math.max(...ends),
        };
        return actions.setView(zoom(stretch, 1, stretch.start, run.duration));
      }
      const value = plot.posToVal(event.offsetY, "y");
      const perPixel = {
        time: timeAt(1) - timeAt(0),
        value: value / plot.posToVal(event.offsetY + 1, "y"),
      };
      if (pick?.(timeAt(from), value, perPixel)) return;
      const half = (view.end - view.start) / 2;
      const center = timeAt(from);
      const around = { start: center - half, end: center + half };
      actions.setView(zoom(around, 1, center, run.duration));
    };
    over.addEventListener("pointermove", move);
    over.addEventListener("pointerup", end);
    over.addEventListener("pointercancel", end);
  };
  over.addEventListener("pointerdown", down);
  return () => over.removeEventListener("pointerdown", down);
}
