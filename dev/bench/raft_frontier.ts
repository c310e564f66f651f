/**
 * Plots messages per operation against write latency for lin_kv.ts at each
 * batch interval, and for a basic Raft implementation.
 *
 * @module
 */
import * as panels from "./panels.ts";
import { type PanelPoint } from "./panels.ts";

/** The measurements for one configuration. */
export interface RaftPoint {
  readonly label: string;
  /** Messages between servers per operation. */
  readonly msgsPerOp: number;
  /** The median latency of a write, in ms. */
  readonly write: number;
}

/** The data of one plot. */
export interface RaftPanel {
  /** Requests per second. */
  readonly rate: number;
  /** The network latency, in ms. */
  readonly latency: number;
  /** Our measurements, in ascending order of batch interval. */
  readonly swept: readonly RaftPoint[];
  readonly plain: RaftPoint;
}

/** Renders two plots side by side as SVG. */
export function plotRaftFrontier(both: readonly RaftPanel[]): string {
  const range = { min: 0.1, max: 20 };
  const data = (points: readonly RaftPoint[]): PanelPoint[] =>
    points.map((point) => ({
      value: [point.write, point.msgsPerOp],
      name: point.label,
    }));
  return panels.plotPanels(
    both.map(({ rate, latency }, i) => ({
      text: `5 nodes, ${latency} ms latency, ${rate.toLocaleString("en")} op/s`,
      left: panels.middleOf(i),
      textAlign: "center" as const,
      textStyle: { fontSize: 16 },
    })),
    {
      names: both.map(() => "median write latency"),
      min: 20,
      max: 1000,
    },
    range,
    both.map(({ latency, swept, plain }) => [
      panels.swept("lin_kv.ts, by --batch-interval in ms", data(swept)),
      panels.peers("basic Raft, without batching", data([plain])),
      panels.limit("latency of four network hops", [
        [4 * latency, range.min],
        [4 * latency, range.max],
      ]),
    ]),
  );
}
