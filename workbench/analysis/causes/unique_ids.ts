/**
 * Explains why an ID was issued twice.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  inHistoryOrder,
  say,
} from "@glomers/checkers/findings";
import { type RunDocument } from "../run/document.ts";
import { neverDelivered, serversOf } from "./absence.ts";
import { describeScatter, determiningInput, numberIn } from "./ids/inputs.ts";
import { type Issue, issueOf } from "./issuer.ts";
import { killsOf, wasKilled } from "./kills.ts";
import { distinctNodes, formatNodes } from "./node_lists.ts";
import { isSet } from "./setting.ts";
import { faultFact, faultStep, operationsOf } from "./steps.ts";
import { raceInStore } from "./store_races.ts";
import { type DetectedCause } from "./lesson_link.ts";

/**
 * Adds a cause to a finding about a duplicate ID, if the run's evidence proves
 * a cause.
 */
export function explainDuplicateId(
  run: RunDocument,
  finding: Finding,
): Finding {
  // If the history shows only that different nodes issued the same ID, the
  // journal may provide a more specific cause.
  const isOpen = finding.cause === undefined ||
    finding.cause.type === "unique-per-node";
  if (finding.type !== "duplicated" || !isOpen) return finding;
  const [first, second] = operationsOf(run, finding)
    .filter(({ type }) => type === "ok")
    .sort((a, b) => a.index - b.index)
    .flatMap((operation) => issueOf(run, operation, operation.result) ?? []);
  if (second === undefined) return finding;
  if (run.services.length > 0) {
    const { result } = first.operation;
    const operations = [first.operation, second.operation] as const;
    const cause = raceInStore(run, operations, numberIn(result));
    if (cause !== undefined) return { ...finding, cause };
  }
  const issues = issuesBy(run, first.node);
  const input = determiningInput(run, first.node, issues);
  if (input !== undefined) return { ...finding, cause: input };
  const scatter = describeScatter(first.node, issues);
  const described: Finding = scatter === undefined ? finding : {
    ...finding,
    remarks: [scatter],
    facts: [...finding.facts ?? [], ...first.facts],
  };
  if (first.node !== second.node) {
    return {
      ...described,
      cause: independent(run, first, second) ?? finding.cause,
    };
  }
  const cause = repeatedByOneNode(run, first, second);
  const kill = killsOf(run, first.node, first.end, second.start).at(-1);
  if (cause === undefined) return described;
  if (kill === undefined) return { ...finding, cause };
  const text = say`${first.node} ${wasKilled(kill)}.`;
  const steps = [...finding.steps, faultStep(kill, [first.node], text)];
  return { ...finding, cause, steps: inHistoryOrder(steps) };
}

/** Detects that two nodes chose the same ID without coordination. */
function independent(
  run: RunDocument,
  first: Issue,
  second: Issue,
): Cause | undefined {
  const nodes = distinctNodes([first.node, second.node]);
  const absence = neverDelivered(run, {
    from: serversOf(run),
    to: nodes,
    until: Math.max(first.end, second.end),
  });
  return absence && {
    type: "same-everywhere",
    text: say`${
      formatNodes(nodes)
    } generated the same ID independently, without any message from another node. Make the node's name a distinct part of each ID.`,
    facts: [absence, ...first.facts, ...second.facts],
  };
}

/**
 * The clock resolution, in ms. Two requests that are closer together than this
 * may see the same clock value.
 */
const CLOCK_TICK = 1;

function repeatedByOneNode(
  run: RunDocument,
  first: Issue,
  second: Issue,
): DetectedCause | undefined {
  const { node } = first;
  const facts = [...first.facts, ...second.facts];
  const issues = issuesBy(run, node);
  const kill = killsOf(run, node, first.end, second.start).at(-1);
  if (followsClock(issues)) {
    if (kill === undefined && second.start - first.end < CLOCK_TICK) {
      return {
        type: "same-tick",
        text:
          say`${node}'s IDs are based on its clock, and it handled both requests within a millisecond. Add a counter to the ID.`,
        variant: "one-millisecond",
        facts,
      };
    }
    const jump = run.faults.find(({ f, nodes, start }) =>
      f === "skew" && nodes.includes(node) && first.start <= start &&
      start <= second.end
    );
    if (jump !== undefined || isSet(run, "clock-skew")) {
      const reason = jump === undefined
        ? "which can jump back under `--clock-skew`"
        : "which was changed between the two requests";
      return {
        type: "clock-jumped",
        text: say`${node}'s IDs are based on its clock, ${reason}.`,
        facts: jump === undefined ? facts : [...facts, faultFact(jump, [node])],
      };
    }
  }
  if (kill === undefined || repeatsWithoutKill(run, node, issues)) {
    return undefined;
  }
  return {
    type: "forgotten",
    text: say`${node} ${
      wasKilled(kill)
    } and did not remember which IDs it had issued. It repeated IDs only across restarts.`,
    facts: [...facts, faultFact(kill, [node])],
  };
}

const issuesCache = new WeakMap<RunDocument, Map<string, Issue[]>>();

/** Returns the IDs that a node issued, in order. */
function issuesBy(run: RunDocument, node: string): readonly Issue[] {
  const byNode = issuesCache.getOrInsertComputed(run, () => {
    const issues = run.operations.filter(({ type }) => type === "ok")
      .flatMap((operation) => issueOf(run, operation, operation.result) ?? [])
      .sort((a, b) => a.end - b.end);
    return Map.groupBy(issues, (issue) => issue.node);
  });
  return byNode.get(node) ?? [];
}

/** Returns whether one incarnation of a node issued an ID twice. */
function repeatsWithoutKill(
  run: RunDocument,
  node: string,
  issues: readonly Issue[],
): boolean {
  const latest = new Map<string, Issue>();
  return issues.some((issue) => {
    const id = JSON.stringify(issue.operation.result);
    const earlier = latest.get(id);
    latest.set(id, issue);
    return earlier !== undefined &&
      killsOf(run, node, earlier.start, issue.end).length === 0;
  });
}

/** The ticks per ms of clocks that count in ms, µs and ns. */
const CLOCK_RATES: readonly number[] = [1, 1e3, 1e6];
/**
 * The minimum time in ms between two IDs that is needed to distinguish a clock
 * from a counter.
 */
const MIN_INTERVAL = 4;
/**
 * The minimum number of intervals between IDs needed to conclude that the IDs
 * are based on a clock.
 */
const MIN_SAMPLES = 5;
/**
 * The minimum fraction of intervals in which the ID must increase in step with
 * the clock. The fraction is low because a node may fall back to a counter
 * after its clock jumps.
 */
const MIN_MATCHES = 0.3;

/**
 * Returns whether consecutive IDs differ by the time that passed between them.
 */
function followsClock(issues: readonly Issue[]): boolean {
  const samples = issues.slice(1).map(({ operation, end }, i) => ({
    elapsed: end - issues[i].end,
    increase: numberIn(operation.result) - numberIn(issues[i].operation.result),
  })).filter(({ elapsed }) => elapsed >= MIN_INTERVAL);
  return samples.length >= MIN_SAMPLES &&
    CLOCK_RATES.some((rate) =>
      samples.filter(({ elapsed, increase }) =>
        Math.abs(increase / rate - elapsed) <= elapsed / 2
      ).length >= MIN_MATCHES * samples.length
    );
}
