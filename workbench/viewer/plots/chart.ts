/**
 * The uPlot setup that all charts of a report share: life cycle, theme and
 * axes.
 *
 * @module
 */
import { type RefObject } from "preact";
import { type Inputs, useLayoutEffect, useState } from "preact/hooks";
import uPlot from "uplot";
import { seconds, type View } from "../diagram/view.ts";
import { MARGIN } from "../ui/canvas.ts";
import { type Colors, colorsOf } from "../ui/colors.ts";
import { onThemeChange } from "../ui/theme.ts";
import { timeTicks } from "../ui/ticks.ts";

export const FONT = "12px system-ui, sans-serif";

/** The width that fits on a printed page, in CSS pixels. */
const PRINT_WIDTH = 680;

/**
 * The options and data of a chart. The width is omitted because it is taken
 * from the containing element.
 */
export interface Chart {
  readonly options: Omit<uPlot.Options, "width">;
  readonly data: uPlot.AlignedData;
}

/**
 * Draws a chart in an element and resizes the chart when the element's width
 * changes. The chart is recreated when the theme or one of the inputs changes.
 */
export function useChart(
  ref: RefObject<HTMLElement>,
  describe: (colors: Colors) => Chart,
  inputs: Inputs,
): uPlot | undefined {
  const [plot, setPlot] = useState<uPlot>();
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    let current: uPlot | undefined;
    const create = () => {
      current?.destroy();
      const width = matchMedia("print").matches
        ? Math.min(PRINT_WIDTH, element.clientWidth)
        : element.clientWidth;
      const { options, data } = describe(colorsOf(document.body));
      current = new uPlot({ ...options, width }, data, element);
      setPlot(current);
    };
    create();
    const observer = new ResizeObserver(() => {
      const width = element.clientWidth;
      if (current && current.width !== width) {
        current.setSize({ width, height: current.height });
      }
    });
    observer.observe(element);
    const stopFollowingTheme = onThemeChange(create);
    return () => {
      observer.disconnect();
      stopFollowingTheme();
      current?.destroy();
    };
  }, inputs);
  return plot;
}

/** Returns the vertical axis, with grid lines. */
export function valueAxis(colors: Colors): uPlot.Axis {
  return {
    font: FONT,
    stroke: colors.soft,
    grid: { stroke: colors.line, width: 1 },
    ticks: { show: false },
    gap: 8,
    size: MARGIN,
  };
}

/** Returns the horizontal axis, labeled in seconds. */
export function timeAxis(view: View, colors: Colors): uPlot.Axis {
  const ticksOf = (plot: uPlot) => timeTicks(view, plot.width - MARGIN);
  return {
    ...valueAxis(colors),
    grid: { show: false },
    size: 26,
    splits: (plot) => ticksOf(plot).times,
    values: (plot, times) => {
      const { step } = ticksOf(plot);
      return times.map((time) => seconds(time, step));
    },
  };
}
