/**
 * Builds the timeline of a lost value.
 *
 * @module
 */
import {
  inHistoryOrder,
  say,
  type Step,
  token,
} from "@glomers/checkers/findings";
import {
  type Fault,
  type Operation,
  type RunDocument,
} from "../../run/document.ts";
import { type JournalMessage } from "../journal_view.ts";
import { wasKilled } from "../kills.ts";
import { distinctNodes, formatNodes } from "../node_lists.ts";
import {
  clientOf,
  deliveredFact,
  deliveredStep,
  droppedStep,
  faultStep,
  invokedStep,
  outcomeFact,
  outcomeStep,
  readFact,
  sentFact,
  sentStep,
} from "../steps.ts";
import { describeDrop, droppedBy, lossFacts } from "../drops.ts";
import { omissionOf, omissionSteps } from "./omission.ts";
import { type Gap, gapsOf, type Trace } from "./trace.ts";

/** The maximum number of steps of one kind, such as drops or kills. */
const MAX_ALIKE = 2;

/**
 * Returns the steps from the client's request to a read that lacks the value.
 *
 * @param kind the kind of gap whose events are shown
 * @param focus the gap whose read ends the timeline
 */
export function timelineOf(
  trace: Trace,
  kind: Gap["kind"],
  focus: Gap,
): Step[] {
  const { origin, value } = trace;
  return inHistoryOrder([
    originStep(origin),
    ...stepsOfKind(trace, kind),
    ...kind === "discarded" ? [] : confirmation(trace),
    outcomeStep(
      focus.read,
      say`${clientOf(focus.read)} read the values, and ${
        token(value)
      } was missing.`,
      readFact("missed", focus.read, value),
    ),
  ]);
}

const OUTCOMES: Readonly<Record<Operation["type"], string>> = {
  ok: "was acknowledged",
  fail: "failed",
  info: "had an unknown outcome",
  open: "never completed",
};

/** Returns the step in which a client gives a value to a node. */
export function originStep(origin: Operation): Step {
  const { f, value, type } = origin;
  return invokedStep(
    origin,
    say`${clientOf(origin)} asked to ${f} ${token(value)}. The request ${
      OUTCOMES[type]
    }.`,
    outcomeFact(origin),
  );
}

/**
 * Returns a step for the first read that returned an unacknowledged value, as
 * evidence that the request took effect.
 */
function confirmation({ origin, firstSeen, value }: Trace): Step[] {
  return origin.type === "ok" || firstSeen === undefined
    ? []
    : [seenStep(firstSeen, value)];
}

/** Returns the step for a read that contains the value. */
function seenStep(read: Operation, value: unknown): Step {
  return outcomeStep(
    read,
    say`${clientOf(read)} read the values, including ${token(value)}.`,
    readFact("observed", read, value),
  );
}

function stepsOfKind(trace: Trace, kind: Gap["kind"]): Step[] {
  const { value, source, messages } = trace;
  switch (kind) {
    case "killed":
      return killSteps(trace);
    case "discarded":
      return [seenStep(gapsOf(trace, kind)[0].seen, value)];
    case "ignored":
      return deliverySteps(
        gapsOf(trace, kind).flatMap(({ message }) => message ?? []),
      );
    case "dropped":
      return lossSteps(trace);
    case "late":
      return [sendStep([gapsOf(trace, kind)[0].message])];
    case "unsent": {
      const omission = omissionOf(trace);
      return omission ? omissionSteps(trace, omission) : deliverySteps(
        messages.filter(({ from, isDelivered }) =>
          from === source && isDelivered
        ),
      );
    }
    case "unknown":
      return [];
  }
}

/**
 * Groups messages by sender, type and `keyOf`, so that one step can describe
 * each group. Returns at most `MAX_ALIKE` groups.
 */
function simultaneous(
  messages: readonly JournalMessage[],
  keyOf: (message: JournalMessage) => string,
): JournalMessage[][] {
  const groups = Map.groupBy(
    messages,
    (message) => `${message.from} ${message.type} ${keyOf(message)}`,
  );
  return groups.values().take(MAX_ALIKE).toArray();
}

const recipientsOf = (messages: readonly JournalMessage[]): string =>
  formatNodes(distinctNodes(messages.map(({ to }) => to)));

/**
 * Returns a single step for messages of one type that a node sent at the same
 * time.
 */
function sendStep(messages: readonly JournalMessage[]): Step {
  const [first, ...others] = messages;
  return sentStep(
    first,
    say`${first.from} sent it to ${
      recipientsOf(messages)
    } (\`${first.type}\`).`,
    ...others.map((message) => sentFact(message)),
  );
}

/** Returns the steps for the first delivery to each recipient. */
function deliverySteps(messages: readonly JournalMessage[]): Step[] {
  const firsts = Map.groupBy(messages, ({ to }) => to).values()
    .map(([first]) => first).toArray();
  return simultaneous(firsts, ({ ended }) => `${ended}`).map((group) => {
    const [first, ...others] = group;
    return deliveredStep(
      first,
      say`${
        recipientsOf(group)
      } received it from ${first.from} (\`${first.type}\`).`,
      ...others.map(deliveredFact),
    );
  });
}

/** Returns the steps for the first lost message to each node. */
function lossSteps(trace: Trace): Step[] {
  const { run } = trace;
  const lost = gapsOf(trace, "dropped").map(({ messages }) => messages[0]);
  const [sentTogether] = simultaneous(lost, ({ sent }) => `${sent}`);
  const losses = simultaneous(
    lost,
    (message) => `${droppedBy(run, message)} ${message.ended}`,
  );
  const retries = retrySteps(trace);
  return [
    sendStep(sentTogether),
    ...losses.slice(0, retries.length > 1 ? 1 : MAX_ALIKE).map((group) => {
      const [first] = group;
      const facts = group.flatMap((message) => lossFacts(run, message));
      return first.isDropped
        ? droppedStep(first, [describeDrop(run, group)], ...facts.slice(1))
        : deliveredStep(first, [describeDrop(run, group)], ...facts.slice(1));
    }),
    ...retries,
  ];
}

/**
 * Returns steps for the last attempt to resend the value and, if a partition
 * dropped the last message, for the end of that partition.
 */
function retrySteps(trace: Trace): Step[] {
  const [{ messages }] = gapsOf(trace, "dropped");
  const last = messages[messages.length - 1];
  const { from, to } = last;
  const attempts = messages.filter((message) => message.from === from).length;
  const steps: Step[] = [];
  if (attempts > 1) {
    steps.push(sentStep(
      last,
      say`${from} sent it to ${to} for the last time, again without success.`,
      ...lossFacts(trace.run, last),
    ));
  }
  const { end, endIndex, endF } = partitionOf(trace.run, last) ?? {};
  if (end !== undefined && endIndex !== undefined && endF !== undefined) {
    steps.push({
      at: end,
      text: say`The partition ended.`,
      operation: endIndex,
      facts: [{ kind: "fault", operation: endIndex, f: endF }],
    });
  }
  return steps;
}

/** Returns the partition that dropped a message. */
function partitionOf(
  run: RunDocument,
  message: JournalMessage,
): Fault | undefined {
  const { from, to, ended, fate } = message;
  if (fate !== "cut off") return undefined;
  return run.faults.find(({ start, end = Infinity, unheard }) =>
    start <= ended && ended <= end && unheard?.[to]?.includes(from)
  );
}

function killSteps(trace: Trace): Step[] {
  const gaps = gapsOf(trace, "killed")
    .toSorted((a, b) => a.kill.start - b.kill.start);
  const kills = [...Map.groupBy(gaps, ({ kill }) => kill.index).values()];
  // The last kill matters most, because it may have destroyed the last copy.
  return kills.slice(-MAX_ALIKE - 1).map((group) => {
    const [{ kill }] = group;
    const nodes = distinctNodes(group.map(({ node }) => node));
    const text = say`${formatNodes(nodes)} ${wasKilled(kill, nodes.length)}.`;
    return faultStep(kill, nodes, text);
  });
}
