/**
 * Measures and describes the steps of shrinking, which reduces a failing run to
 * a smaller run that still fails.
 *
 * @module
 */
import { counted } from "@glomers/checkers/findings";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type FailingRun } from "@glomers/search";

/** The progress of shrinking. */
export interface Shrinking {
  /** The original run. */
  readonly from: SimulatedRun;
  /**
   * The failing runs found so far, from the original to the smallest. Empty
   * until the original run is confirmed to fail.
   */
  readonly found: readonly FailingRun[];
  /** The number of runs tried so far. */
  readonly runs: number;
  readonly isOver: boolean;
  /** The journal hash of the smallest run, set when shrinking finishes. */
  readonly hash?: string;
  /** The reason that the run could not be shrunk. */
  readonly error?: string;
}

/** The size of a run. */
export interface Size {
  readonly nodes: number;
  /** The time limit, in seconds. */
  readonly time: number;
  /**
   * The number of operations, excluding those of the final phase, such as final
   * reads.
   */
  readonly operations: number;
  readonly faults: number;
  /** The number of faults that the user injected manually. */
  readonly steps: number;
}

export function sizeOf({ run, verdict }: FailingRun): Size {
  const { nodeIds, timeLimit, keepOps, keepFaults, faultScript } = run;
  return {
    nodes: nodeIds.length,
    time: timeLimit,
    operations: keepOps?.length ?? verdict.mainOperations,
    faults: keepFaults?.length ?? verdict.faults,
    steps: faultScript?.steps.length ?? 0,
  };
}

export function formatSize(failure: FailingRun): string {
  const { nodes, time, operations, faults, steps } = sizeOf(failure);
  return [
    counted(nodes, "node"),
    `${time} s`,
    counted(operations, "request"),
    counted(faults, "fault"),
    ...(steps > 0 ? [counted(steps, "manual fault")] : []),
  ].join(", ");
}

/** Describes what shrank, such as `5 nodes became 2, 10 s became 0.3 s`. */
export function describeReduction(
  before: FailingRun,
  after: FailingRun,
): string {
  const [was, is] = [sizeOf(before), sizeOf(after)];
  const counts: readonly (readonly [number, number, string])[] = [
    [was.nodes, is.nodes, "nodes"],
    [was.operations, is.operations, "requests"],
    [was.faults, is.faults, "faults"],
    [was.steps, is.steps, "manual faults"],
  ];
  return [
    ...counts.flatMap(([a, b, unit]) =>
      b < a ? [`${a} ${unit} became ${b}`] : []
    ),
    ...is.time < was.time ? [`${was.time} s became ${is.time} s`] : [],
  ].join(", ");
}

/** Describes what one shrinking step removed. */
export function describeShrinkStep(
  before: SimulatedRun,
  after: SimulatedRun,
): string {
  const gone = before.nemesis.filter((kind) => !after.nemesis.includes(kind));
  const differs = (key: keyof SimulatedRun) =>
    JSON.stringify(before[key]) !== JSON.stringify(after[key]);
  const changes: readonly (readonly [boolean, string])[] = [
    [differs("pDuplicate"), "no duplication"],
    [differs("pLoss"), "no random message loss"],
    [differs("clockSkew"), "no clock skew"],
    [differs("latencyDist"), "constant latency"],
    [gone.length > 0, `no ${gone.join(", ")}`],
    [differs("latency"), "no latency"],
    [differs("nodeIds"), "fewer nodes"],
    [
      differs("concurrency") && !differs("nodeIds"),
      counted(after.concurrency, "client"),
    ],
    [differs("timeLimit"), "shorter duration"],
    [differs("rate"), `${after.rate} requests per second`],
    [differs("keepOps"), "fewer requests"],
    [differs("keepFaults"), "fewer faults"],
    [differs("faultScript"), "fewer manual faults"],
  ];
  return changes.flatMap(([applies, label]) => applies ? [label] : []).join(
    "; ",
  );
}
