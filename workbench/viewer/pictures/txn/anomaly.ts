/**
 * Selects and describes the anomaly that the transaction picture shows. @module
 */
import { type Finding, plain } from "@glomers/checkers/findings";
import { type CycleStep, type Evidence } from "@glomers/checkers/history";
import { sameJson } from "@glomers/common";
import {
  type Operation,
  operationPosition,
  ROUNDING,
  type RunDocument,
} from "@glomers/analysis";
import {
  type AnomalyStory,
  type ShownEdge,
  type ShownTransaction,
  storiesOf,
} from "../../workloads/transactions/transactions.ts";
import { keyText, valueText } from "../parts/value_text.ts";

export interface PicturedAnomaly extends AnomalyStory {
  /** Whether the finding's proof involves more than this cycle. */
  readonly isPartial: boolean;
  /** The keys that are involved. */
  readonly keys: readonly unknown[];
  /**
   * The micro-operations that read a value which the next transaction replaced.
   */
  readonly staleReads: ReadonlySet<readonly unknown[]>;
}

/** The names of the kinds of dependency. */
const EDGE_NAMES: Readonly<Record<string, string>> = {
  ww: "write-write dependency",
  wr: "write-read dependency",
  rw: "read-write anti-dependency",
  process: "order of one client's requests",
  realtime: "real-time order",
};

/** Defines the kinds of the given edges, such as `rw: read-write…`. */
export function edgeLegend(edges: readonly ShownEdge[]): string {
  const kinds = new Set(edges.map(({ kind }) => kind));
  return [...kinds].filter((kind) => Object.hasOwn(EDGE_NAMES, kind))
    .map((kind) => `${kind}: ${EDGE_NAMES[kind]}.`).join(" ");
}

/**
 * Returns the anomaly that a finding describes, or undefined if the checker
 * recorded no evidence for it.
 */
export function anomalyOf(
  run: RunDocument,
  finding: Finding | undefined,
): PicturedAnomaly | undefined {
  if (finding === undefined) return undefined;
  const involved = new Set(
    finding.operations.map((index) => operationPosition(run, index)),
  );
  const overlap = ({ transactions }: AnomalyStory): number =>
    transactions.filter(({ operation }) => involved.has(operation)).length;
  const [best] = run.evidence.flatMap((evidence) =>
    storiesOf({ ...run, evidence: [evidence] })
      .filter(({ anomaly }) => anomaly === finding.type)
      .map((story) => ({ story, evidence }))
  ).sort((a, b) => overlap(b.story) - overlap(a.story));
  if (best === undefined) return undefined;
  const { story, evidence } = best;
  const { meaning, remarks = [] } = finding;
  return {
    ...story,
    ...detailsOf(story, evidence),
    why: meaning === undefined ? story.why : plain(meaning),
    isPartial: remarks.length > 0 || involved.size > story.transactions.length,
  };
}

/**
 * Explains a dependency with the names that the picture uses. The checker's own
 * explanation may number the transactions of a longer proof.
 */
function reasonOf(
  { kind, key, value, next, why }: CycleStep,
  a: string,
  b: string,
): string {
  const write = `write to key ${keyText(key)}`;
  switch (kind) {
    case "rw":
      return `${a} did not see ${b}'s ${write}.`;
    case "wr":
      return `${b} saw ${a}'s ${write}.`;
    case "ww":
      return value === undefined || next === undefined
        ? `${b}'s ${write} took effect after ${a}'s.`
        : `In key ${keyText(key)}, ${b}'s ${valueText(next)} followed ${a}'s ${
          valueText(value)
        }.`;
    case "process":
      return `The same client ran ${a} and then ${b}.`;
    case "realtime":
      return `${a} completed before ${b} began.`;
    default:
      return why;
  }
}

function detailsOf(
  { transactions, edges }: AnomalyStory,
  evidence: Evidence,
): Pick<PicturedAnomaly, "keys" | "staleReads" | "edges"> {
  if (evidence.kind !== "cycle") {
    const keys = evidence.key === undefined ? [] : [evidence.key];
    return { keys, staleReads: new Set(), edges };
  }
  const { steps } = evidence;
  const staleReads = steps.flatMap(({ kind, key }, i) =>
    transactions[i].micros.filter(({ isAtIssue, source: [f, read] }) =>
      kind === "rw" && isAtIssue && f === "r" && sameJson(read, key)
    )
  );
  return {
    keys: steps.map(({ key }) => key).filter((key) => key !== undefined),
    edges: edges.map((edge, i) => ({
      ...edge,
      why: reasonOf(
        steps[i],
        transactions[edge.from].name,
        transactions[edge.to].name,
      ),
    })),
    staleReads: new Set(staleReads.map(({ source }) => source)),
  };
}

export type AnomalyProgress =
  | "not started"
  | "running"
  | "committed"
  | "aborted"
  | "indeterminate";

const OUTCOMES: Readonly<Record<Operation["type"], AnomalyProgress>> = {
  ok: "committed",
  fail: "aborted",
  info: "indeterminate",
  open: "running",
};

/** Returns a transaction's state at a point in time. */
export function progressAt(
  run: RunDocument,
  { operation }: ShownTransaction,
  time: number,
): AnomalyProgress {
  const { start, end = Infinity, type } = run.operations[operation];
  if (time + ROUNDING < start) return "not started";
  return time + ROUNDING < end ? "running" : OUTCOMES[type];
}
