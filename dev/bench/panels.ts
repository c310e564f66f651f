/**
 * Draws two side-by-side plots of messages per operation against latency. Each
 * plot compares our solution, at several values of one parameter, with other
 * solutions.
 *
 * @module
 */
import { type EChartsCoreOption } from "echarts";
import { svgOf } from "../tools/svg.ts";

/** A latency in ms and a number of messages per operation. */
export interface PanelPoint {
  readonly value: readonly [latency: number, msgsPerOp: number];
  readonly name: string;
}

/** The range of an axis. */
interface Range {
  readonly min: number;
  readonly max: number;
}

const label = { show: true, formatter: "{b}", fontSize: 10 };

/**
 * Creates the data series for our solution. The points must be sorted by the
 * value of the parameter that was varied.
 */
export const swept = (name: string, data: readonly PanelPoint[]) => ({
  name,
  type: "line" as const,
  symbol: "circle",
  symbolSize: 7,
  color: "#1764ab",
  data,
  label: { ...label, position: "bottom" as const, color: "#1764ab" },
  labelLayout: { hideOverlap: true },
});

/** Creates the data series for the other solutions in the comparison. */
export const peers = (name: string, data: readonly PanelPoint[]) => ({
  name,
  type: "scatter" as const,
  symbolSize: 10,
  color: "#c22",
  data,
  label: { ...label, position: "right" as const, color: "#c22" },
});

/** Creates a less prominent series of reference points. */
export const others = (name: string, data: readonly PanelPoint[]) => ({
  name,
  type: "scatter" as const,
  symbol: "diamond",
  symbolSize: 9,
  color: "#999",
  data,
  label: { ...label, position: "top" as const, color: "#777" },
  labelLayout: { hideOverlap: true },
});

/** Creates the line of a theoretical bound. */
export const limit = (
  name: string,
  data: readonly (readonly [latency: number, msgsPerOp: number])[],
) => ({
  name,
  type: "line" as const,
  color: "#2a2",
  lineStyle: { type: "dashed" as const },
  symbol: "none",
  data,
});

/** The left edge of each plot, in px. */
const LEFT = [60, 600];
const WIDTH = 460;

export const middleOf = (panel: number): number => LEFT[panel] + WIDTH / 2;

/**
 * Renders the plots as SVG.
 *
 * @param x the name of each plot's latency axis, and their shared range
 * @param series the series of each plot
 */
export function plotPanels(
  title: EChartsCoreOption["title"],
  x: Range & { readonly names: readonly string[] },
  y: Range,
  series: readonly (readonly object[])[],
): string {
  const axis = { type: "log" as const, nameLocation: "middle" as const };
  return svgOf({ width: 1100, height: 560 }, {
    title,
    legend: { bottom: 8, itemGap: 60 }, // ECharts only estimates text widths here.
    grid: LEFT.map((left) => ({ left, width: WIDTH, top: 50, bottom: 100 })),
    xAxis: x.names.map((name, gridIndex) => ({
      ...axis,
      gridIndex,
      name: `${name}, ms`,
      nameGap: 28,
      min: x.min,
      max: x.max,
    })),
    yAxis: LEFT.map((_, gridIndex) => ({
      ...axis,
      gridIndex,
      name: "messages between servers per operation",
      nameGap: 34,
      ...y,
    })),
    series: series.flatMap((all, index) =>
      all.map((series) => ({ xAxisIndex: index, yAxisIndex: index, ...series }))
    ),
  });
}
