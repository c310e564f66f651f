/**
 * Explains a failure by replay. The explanation has the faults that the failure
 * needs, the path to the wrong answer, and the difference from a passing twin.
 *
 * @module
 */
import { basename } from "pathe";
import {
  type Explanation,
  formatTime,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { counted } from "@glomers/checkers/findings";
import { truncate } from "@glomers/checkers/util";
import { formatChanges, type Loss, type StateStep } from "@glomers/cluster";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type RunEvents } from "../run_events.ts";
import { type Seeds } from "../seeds.ts";
import { randomChoicesOf } from "../shrink/explicit_steps.ts";
import { type FailingRun, showsSameFailure } from "../shrink/failing_run.ts";
import { runOne, withSteps } from "../shrink/isolator.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";
import { decisiveMoments } from "./decisive_messages.ts";
import { type Deviation, deviationsOf } from "./deviations.ts";
import { MessageIndex, type Moment, partyOf } from "./message_index.ts";
import { FEW_FAULTS, selectMoments } from "./select_moments.ts";
import { changesOf, firstDifference } from "./state_changes.ts";

/** The number of characters of a message's fields, a change or a log line. */
const MAX_LENGTH = 150;
/** The number of log lines to show for one moment. */
const MAX_LOG_LINES = 3;

const LOSSES: Readonly<Record<Loss, string>> = {
  "lost": "lost",
  "dropped by hand": "lost",
  "cut off": "cut off",
  "undelivered": "undelivered",
};

interface ExplainOptions {
  /** Whether each fault was shown to be necessary. @default true */
  readonly isMinimal?: boolean;
  /** Performs the one replay without which there is no explanation. */
  readonly record?: (job: SeedJob) => Promise<Verdict | undefined>;
}

/**
 * Replays the result of an `Isolator` and explains it.
 *
 * @returns the run with an ordinary script, and its explanation unless the
 * failure does not repeat or the run is too long
 */
export async function explainFailure(
  failure: FailingRun,
  seeds: Seeds,
  { isMinimal = true, record = (job) => runOne(seeds, job) }: ExplainOptions =
    {},
): Promise<FailingRun & { readonly explanation?: Explanation }> {
  const steps = failure.run.faultScript?.steps ?? [];
  const run = withSteps(failure.run, steps, "id");
  const { events, ...verdict } = await record({ run, wantsEvents: true }) ??
    failure.verdict;
  if (events === undefined || !showsSameFailure(failure.verdict, verdict)) {
    return { run, verdict: failure.verdict };
  }
  const index = new MessageIndex(events);
  const deviations = deviationsOf(steps, run, index);
  const faults = deviations.map(({ at, text, recovery, effects }, i) => ({
    at,
    text,
    fault: i + 1,
    nodes: [...new Set(recovery?.nodes ?? effects.map(({ node }) => node))],
    ...recovery && { until: recovery.at },
  }));
  // A sync takes up to one and a half times the mean.
  const waitingTime = (run.disk ? 1.5 * run.diskLatency : 0) + 1;
  const moments = await selectMoments(
    index,
    verdict.findings[0],
    deviations,
    waitingTime,
    (candidates) => decisiveMoments(failure, candidates, index, seeds),
  );
  const shown = new Set(moments.flatMap(({ message }) => message ?? []));
  const entries = index.lines(moments)
    .map((copies) => entryOf(copies, index, run.latency));
  // Of many faults, the timeline has only those that affect its messages.
  const isRelevant = ({ effects }: Deviation) =>
    deviations.length <= FEW_FAULTS ||
    effects.some((moment) => moments.includes(moment));
  const explanation = {
    faults,
    isMinimal,
    randomChoices: [
      ...randomChoicesOf(run),
      ...!run.freshReads && events.messages.some(({ staleness }) => staleness)
        ? ["stale reads of seq-kv"]
        : [],
    ],
    timeline: [
      ...faults.filter((_, i) => isRelevant(deviations[i])),
      ...entries,
    ]
      .toSorted((a, b) => a.at - b.at),
    omittedMessages: events.messages.length - shown.size,
    twin: await compareWithTwin(failure.run, events, deviations, seeds),
  };
  return { run, verdict, explanation };
}

/** @param copies the moments of one line */
function entryOf(
  copies: readonly Moment[],
  index: MessageIndex,
  latency: number,
): TimelineEntry {
  const [moment] = copies;
  const { time: at, node, message, loss, logs, steps } = moment;
  const lines = logs.flatMap((text) => text.trimEnd().split("\n"));
  const omitted = lines.length - MAX_LOG_LINES;
  const details = [
    ...steps.flatMap((step) => describeChanges(step) ?? []),
    ...lines.slice(0, MAX_LOG_LINES).map((line) =>
      `log: ${truncate(line, MAX_LENGTH)}`
    ),
    ...omitted > 0 ? [`log: (${counted(omitted, "more line")})`] : [],
  ];
  const location = steps.find((step) => changesOf(step).length > 0)?.location;
  const common = { at, node, details, ...location && { location } };
  if (message === undefined) {
    return { ...common, text: `on ${node}` };
  }
  const sentAt = index.sentAt(message);
  const isLate = at - sentAt > 1.01 * latency + 0.01;
  const isCopy = loss === undefined &&
    index.arrivalsOf(message.id)[0] !== moment;
  const marks = [
    ...loss ? [LOSSES[loss]] : [],
    ...isCopy ? ["duplicate"] : [],
    ...isLate ? [`sent at ${formatTime(sentAt)}`] : [],
  ];
  const recipients = copies.map(({ node }) => partyOf(node)).join(", ");
  const ids = copies.map(({ message }) => `#${message?.id}`).join(", ");
  const text = [
    `${partyOf(message.src)} → ${recipients} ${message.type} ${ids}`,
    marks.length > 0 ? `(${marks.join(", ")})` : "",
    index.fieldsOf(message, MAX_LENGTH),
  ].filter(Boolean).join(" ");
  return {
    ...common,
    text,
    message: message.id,
    from: message.src,
    to: copies.map(({ node }) => node),
    sentAt,
    type: message.type,
    isLost: loss !== undefined,
  };
}

/** Describes a step as in `raft.ts:112: commit 2 → 3`. */
function describeChanges(step: StateStep): string | undefined {
  const changes = changesOf(step);
  if (changes.length === 0) return undefined;
  const { location } = step;
  const prefix = location
    ? `${basename(location.file)}:${location.line}: `
    : "";
  return `${prefix}${formatChanges(changes, 2 * MAX_LENGTH)}`;
}

/** Runs the failing run without its last fault, and compares the variables. */
async function compareWithTwin(
  run: SimulatedRun,
  events: RunEvents,
  deviations: readonly Deviation[],
  seeds: Seeds,
): Promise<string | undefined> {
  // The output does not list many faults, so it cannot refer to the last one.
  const last = deviations.length <= FEW_FAULTS ? deviations.at(-1) : undefined;
  if (
    last === undefined || !events.events.some(({ kind }) => kind === "state")
  ) {
    return undefined;
  }
  const steps = run.faultScript?.steps.filter((step) =>
    !last.steps.includes(step)
  );
  const twin = await runOne(seeds, {
    run: withSteps(run, steps ?? [], "time"),
    wantsEvents: true,
  });
  if (twin?.events === undefined || twin.valid === false) return undefined;
  const difference = firstDifference(events, twin.events);
  if (difference === undefined) return undefined;
  const { step, isInFailingRun } = difference;
  const { messages } = isInFailingRun ? events : twin.events;
  const message = step.message === undefined
    ? undefined
    : messages[step.message];
  const event = message
    ? `when ${step.node} handles ${message.type} from ${partyOf(message.src)}`
    : `on ${step.node}`;
  return `Without fault ${deviations.length}, the run has no failure. The variables ` +
    `first differ at ${formatTime(step.time)}, ${event} in the ${
      isInFailingRun ? "failing" : "passing"
    } run:\n  ${describeChanges(step)}`;
}
