/**
 * Plots messages per operation against latency for our broadcast solution, for
 * published solutions, and for the theoretical lower bound.
 *
 * @module
 */
import { published } from "@glomers/cluster/workloads";
import * as panels from "./panels.ts";
import { type PanelPoint } from "./panels.ts";

/** The measurements from one run of stage 3d. */
export interface Point {
  /** Messages between servers per operation. */
  readonly msgsPerOp: number;
  /** The median and maximum time until every read contains a value, in ms. */
  readonly median: number;
  readonly max: number;
}

type LabeledPoint = Point & { readonly label: string };

/** Published fault-tolerant solutions. */
const published3d: readonly LabeledPoint[] = [
  published.star,
  published.direct,
  published.batches,
].map((point) => ({ ...point, label: `${point.author}, ${point.challenge}` }));

/**
 * Measurements, taken with Maelstrom, of a solution that sends values in
 * batches through one hub node and tolerates no faults.
 */
const bare: readonly LabeledPoint[] = [
  { msgsPerOp: 12.0, median: 75, max: 102, label: "" },
  { msgsPerOp: 2.7, median: 136, max: 199, label: "50 ms" },
  { msgsPerOp: 2.1, median: 172, max: 201, label: "100 ms" },
  { msgsPerOp: 0.64, median: 812, max: 1600, label: "1,500 ms" },
  { msgsPerOp: 0.54, median: 1008, max: 1600, label: "800 + 700 ms" },
];

const NODES = 25;
const HOP = 100;
/** The number of broadcasts per ms. Half of all operations are broadcasts. */
const BROADCASTS = 50 / 1000;
const OPERATIONS = 100 / 1000;

/**
 * Returns the minimum number of messages per operation, assuming that every
 * value must reach every node within `latency` ms and that clients submit
 * values as a Poisson process.
 *
 * Let `hop` be the network latency, and `gap` the mean time between values. A
 * message that arrives at time `r` can carry the values that were accepted
 * between `r - latency` and `r - hop`. The next message must arrive by the
 * deadline of the oldest undelivered value, so on average a receiver needs one
 * message every `latency - hop + gap` ms. If `latency` is less than two hops,
 * there is no time to relay a value through another node, so the bound applies
 * separately to each pair of nodes.
 */
function lowerBound(latency: number): number {
  const others = NODES - 1;
  const senders = latency < 2 * HOP ? others : 1;
  const rate = BROADCASTS * others / NODES / senders;
  const messages = NODES * senders / (latency - HOP + 1 / rate);
  return messages / OPERATIONS;
}

/**
 * Returns an SVG with two plots, for the median and the maximum latency.
 *
 * @param swept our measurements, in ascending order of `--max-wait`
 */
export function plotFrontier(swept: readonly LabeledPoint[]): string {
  const scatter = (key: "median" | "max") => {
    const data = (points: readonly LabeledPoint[]): PanelPoint[] =>
      points.map((point) => ({
        value: [point[key], point.msgsPerOp],
        name: point.label,
      }));
    return [
      panels.swept("broadcast.ts, by --max-wait in ms", data(swept)),
      panels.peers("published fault-tolerant solutions", data(published3d)),
      panels.others("a hub without fault tolerance", data(bare)),
    ];
  };
  const bound = Array.from({ length: 96 }, (_, i) => {
    const latency = HOP * 1.03 ** i;
    return [latency, lowerBound(latency)] as const;
  });
  return panels.plotPanels(
    {
      text: "3d: 25 nodes, 100 ms latency, 100 operations per second",
      left: "center",
      textStyle: { fontSize: 16 },
    },
    {
      names: ["median stable latency", "maximum stable latency"],
      min: 50,
      max: 2000,
    },
    { min: 0.1, max: 30 },
    [
      scatter("median"),
      [...scatter("max"), panels.limit("lower bound", bound)],
    ],
  );
}
