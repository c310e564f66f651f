/**
 * Explains why some nodes lack a value of a `broadcast` or `g-set` run.
 *
 * @module
 */
import {
  type Finding,
  say,
  type Sentence,
  token,
  traitsOf,
} from "@glomers/checkers/findings";
import { suggestsWaiting } from "@glomers/cluster";
import { lessonFor } from "@glomers/lessons/links";
import { type RunDocument } from "../../run/document.ts";
import { lostValueOf } from "../protocol/lost_value.ts";
import { formatNodes } from "../node_lists.ts";
import { operationsOf, readFact } from "../steps.ts";
import { Carriers } from "./carriers.ts";
import { allProven, causeOf, neverSentTo } from "./causes.ts";
import { timelineOf } from "./timeline.ts";
import { type Gap, gapsOf, type Trace, traceOf } from "./trace.ts";

/**
 * Adds the timeline of a lost value to its finding, and a cause if one is
 * proven.
 */
export function explainLostValue(run: RunDocument, finding: Finding): Finding {
  const value = lostValueOf(run, finding);
  const isLoss = traitsOf(finding).pattern === "lost-value";
  if (!isLoss || value === undefined || finding.cause !== undefined) {
    return finding;
  }
  const trace = traceOf(run, value);
  const focus = trace && focusOf(trace, finding);
  if (trace === undefined || focus === undefined) return finding;
  const kind = rootKind(trace, focus);
  const cause = causeOf(trace, kind);
  const lesson = cause && lessonFor(cause.type);
  const remark = cause === undefined || kind !== focus.kind
    ? neverSentRemark(trace)
    : undefined;
  const hasArrived = kind === "ignored" || kind === "discarded";
  return {
    ...finding,
    // Keep the headline of a `missing` finding, because it covers all the
    // values that a node lacks, not just this value.
    headline: finding.type === "lost" ? headlineOf(trace) : finding.headline,
    cause: cause && { ...cause, ...lesson && { lesson } },
    steps: timelineOf(trace, kind, focus),
    remarks: [
      ...(finding.remarks ?? []).filter((each) =>
        !hasArrived || !suggestsWaiting(each)
      ),
      ...remark?.remarks ?? [],
    ],
    facts: [
      ...finding.facts ?? [],
      ...trace.gaps.map(({ read }) => readFact("missed", read, value)),
      ...remark?.facts ?? [],
    ],
  };
}

/**
 * Returns the gap (a node that lacks the value) that the checker reported, or
 * the first gap if there is no such node.
 */
function focusOf({ run, gaps }: Trace, finding: Finding): Gap | undefined {
  const reads = operationsOf(run, finding).filter(({ f }) => f === "read");
  return gaps.findLast(({ read }) => reads.includes(read)) ??
    gaps.find(({ node }) => reads.some((read) => read.node === node)) ??
    gaps.at(0);
}

/** The kinds of gap that prevent a node from forwarding the value. */
const UPSTREAM_KINDS: readonly Gap["kind"][] = [
  "dropped",
  "killed",
  "discarded",
  "ignored",
];

/**
 * Returns the kind of gap that is the root cause of `focus`, which may be a gap
 * at a node earlier on the value's path.
 */
function rootKind(trace: Trace, focus: Gap): Gap["kind"] {
  const { keepsRemoteValues, forwards } = Carriers.of(trace.run);
  const isUnreached = focus.kind === "dropped" || focus.kind === "unsent";
  const isIgnored = gapsOf(trace, "ignored").some(({ message }) => message);
  // If nodes never keep the values that they receive from peers, that is the
  // root cause, because delivering the value would not have helped.
  if (isUnreached && isIgnored && !keepsRemoteValues) return "ignored";
  if (focus.kind !== "unsent") return focus.kind;
  const upstream = trace.gaps.filter(({ node }) =>
    node === trace.source || forwards
  );
  // A gap earlier on the path, such as a killed source, explains this gap only
  // if the program normally replicates values.
  return UPSTREAM_KINDS.find((kind) =>
    keepsRemoteValues && upstream.some((gap) => gap.kind === kind)
  ) ?? "unsent";
}

function headlineOf({ run, value, gaps }: Trace): Sentence {
  const subject = token(value);
  if (gaps.length === run.nodes.length) {
    return say`The value ${subject} is missing from every node`;
  }
  const nodes = formatNodes(gaps.map(({ node }) => node));
  const neverArrived = Carriers.of(run).isLiteral &&
    run.services.length === 0 &&
    gaps.every(({ kind }) => kind === "dropped" || kind === "unsent");
  return neverArrived
    ? say`${subject} never reached ${nodes}`
    : say`The value ${subject} is missing from ${nodes}`;
}

/**
 * Returns a remark that lists the nodes to which the value was never sent, or
 * undefined if there are no such nodes or the journal cannot prove the claim.
 */
function neverSentRemark(
  trace: Trace,
): Pick<Finding, "remarks" | "facts"> | undefined {
  const nodes = gapsOf(trace, "unsent").map(({ node }) => node);
  const facts = allProven(nodes.map((node) => neverSentTo(trace, node)));
  if (nodes.length === 0 || facts === undefined) return undefined;
  return {
    remarks: [
      say`No message to ${formatNodes(nodes)} contained ${token(trace.value)}.`,
    ],
    facts,
  };
}
