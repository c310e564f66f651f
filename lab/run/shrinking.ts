/**
 * The way from a failing run to a smaller one, in figures and words.
 *
 * @module
 */
import { counted } from "../../checkers/findings/words.ts";
import { type SimulatedRun } from "../../workbench/cluster/run_options.ts";
import { type Failure } from "../../workbench/search/shrinker.ts";

/** How far it is. */
export interface Shrinking {
  /** What is made smaller. */
  readonly from: SimulatedRun;
  /** From the first failure to the smallest so far; none before it is known. */
  readonly found: readonly Failure[];
  /** How many runs it took so far. */
  readonly runs: number;
  readonly isOver: boolean;
  /** Of the smallest one's journal, if that is over. */
  readonly hash?: string;
  /** Why there is nothing smaller. */
  readonly trouble?: string;
}

/** How large a run is. */
export interface Size {
  readonly nodes: number;
  /** Seconds. */
  readonly time: number;
  /** Before the final ones. */
  readonly operations: number;
  readonly faults: number;
  /** What a hand did. */
  readonly steps: number;
}

export function sizeOf({ run, verdict }: Failure): Size {
  const { nodeIds, timeLimit, keepOps, keepFaults, scriptOfFaults } = run;
  return {
    nodes: nodeIds.length,
    time: timeLimit,
    operations: keepOps?.length ?? verdict.mainOperations,
    faults: keepFaults?.length ?? verdict.faults,
    steps: scriptOfFaults?.steps.length ?? 0,
  };
}

export function sizeInWords(failure: Failure): string {
  const { nodes, time, operations, faults, steps } = sizeOf(failure);
  return [
    counted(nodes, "node"),
    `${time} s`,
    counted(operations, "request"),
    counted(faults, "fault"),
    ...(steps > 0 ? [counted(steps, "manual fault")] : []),
  ].join(", ");
}

/** What is less than it was: `5 nodes became 2, 10 s became 0.3 s`. */
export function madeSmaller(before: Failure, after: Failure): string {
  const [was, is] = [sizeOf(before), sizeOf(after)];
  const told: readonly (readonly [number, number, string])[] = [
    [was.nodes, is.nodes, "nodes"],
    [was.operations, is.operations, "requests"],
    [was.faults, is.faults, "faults"],
    [was.steps, is.steps, "manual faults"],
  ];
  return [
    ...told.flatMap(([a, b, what]) =>
      b < a ? [`${a} ${what} became ${b}`] : []
    ),
    ...is.time < was.time ? [`${was.time} s became ${is.time} s`] : [],
  ].join(", ");
}

/** What a reduction took away, in words. */
export function changeOf(before: SimulatedRun, after: SimulatedRun): string {
  const gone = before.nemesis.filter((it) => !after.nemesis.includes(it));
  const differs = (key: keyof SimulatedRun) =>
    JSON.stringify(before[key]) !== JSON.stringify(after[key]);
  const told: readonly (readonly [boolean, string])[] = [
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
    [differs("scriptOfFaults"), "fewer manual faults"],
  ];
  return told.flatMap(([isSo, words]) => isSo ? [words] : []).join("; ");
}
