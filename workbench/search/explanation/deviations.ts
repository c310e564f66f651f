/**
 * Describes the steps of a fault script by their effects on a recorded run.
 *
 * @module
 */
import { formatTime } from "@glomers/analysis/explanation";
import { counted, stringifyJson } from "@glomers/common";
import { NEMESIS } from "@glomers/checkers/history";
import { describeStep, type FaultStep } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type DataFlow } from "./data_flow.ts";
import { type RecordedMessage } from "../run_events.ts";
import { type MessageIndex, nameOf, partyOf } from "./message_index.ts";
import { type Moment } from "./moments.ts";

/** A fault, which may consist of several steps, such as a cut and its end. */
export interface Deviation {
  /** The virtual time of the event that the text describes, in ms. */
  readonly at: number;
  readonly text: string;
  /** The steps that begin it. */
  readonly steps: readonly FaultStep[];
  /** The moments in which it took effect. */
  readonly effects: readonly Moment[];
  /** The nodes that it affected, and the time at which they recovered. */
  readonly recovery?: {
    readonly nodes: readonly string[];
    readonly at: number;
  };
}

const list = (items: readonly string[]): string =>
  new Intl.ListFormat("en-GB").format(items);

const formatDuration = (ms: number): string =>
  ms >= 1000
    ? `${(ms / 1000).toFixed(1)} s`
    : `${Number(ms.toPrecision(2))} ms`;

/** The longest fault that counts as instantaneous, in ms. */
const INSTANT = 0.01;
/** The similarity that two messages have merely by being of the same type. */
const SAME_TYPE = 0.2;
/** The similarity that is added if they also have the same sender. */
const SAME_SENDER = 0.5;

/** Describes the faults of a run in chronological order. */
export function deviationsOf(
  steps: readonly FaultStep[],
  { nodeIds, disk }: SimulatedRun,
  index: MessageIndex,
  flow: DataFlow,
): Deviation[] {
  const cuts = steps.flatMap((step) =>
    step.do === "cut"
      ? [{ step, link: step.link, end: endOf(index, step, "heal", step.link) }]
      : []
  );
  const partitions = Map.groupBy(cuts, ({ step, end }) => `${step.at} ${end}`);
  return [
    ...[...partitions.values()].map((group) =>
      describePartition(group, nodeIds, index)
    ),
    ...steps.flatMap((step) => describeOther(step, disk, index, flow) ?? []),
  ].toSorted((a, b) => a.at - b.at);
}

/** Returns the time of the event that ends a fault, which may be the load's end. */
function endOf(
  { record, moments }: MessageIndex,
  { at }: FaultStep,
  action: string,
  nodes: readonly string[],
): number {
  const end = record.history.find(({ process, f, value, time }) =>
    process === NEMESIS && time / 1e6 >= at - 1e-6 &&
    (f === action || action === "resume" && f === "kill") &&
    Array.isArray(value) && nodes.every((node) => value.includes(node)) &&
    // A heal in the instant of a cut belongs to an earlier cut.
    (action !== "heal" || time / 1e6 > at + 1e-6)
  );
  return end ? end.time / 1e6 : Math.max(at, moments.at(-1)?.time ?? at);
}

function describePartition(
  cuts: readonly { step: FaultStep; link: readonly string[]; end: number }[],
  nodeIds: readonly string[],
  index: MessageIndex,
): Deviation {
  const [{ step: { at }, end }] = cuts;
  const links = cuts.map(({ link }) => link);
  const effects = index.moments.filter(({ time, loss, message }) =>
    loss === "cut off" && at <= time && time <= end && message !== undefined &&
    links.some((link) =>
      link.includes(message.src) && link.includes(message.dest)
    )
  );
  const center = nodeIds.find((id) => links.every((link) => link.includes(id)));
  const subject = center === undefined
    ? `The links ${list(links.map((link) => link.join("–")))} were cut`
    : `${center} was cut off from ${
      list(links.flat().filter((id) => id !== center))
    }`;
  const lost = effects.flatMap(({ message }) => message ?? []);
  const types = list([...new Set(lost.map(({ type }) => type))]);
  // A partition can matter without a loss, because probing reads follow faults.
  const loss = lost.length === 0
    ? ", which dropped no message"
    : lost.length === 1
    ? `, which dropped ${nameOf(lost[0])}`
    : `, which dropped ${counted(lost.length, "message")} (${types})`;
  return {
    at,
    text: `${subject} until ${formatTime(end)}${loss}.`,
    steps: cuts.map(({ step }) => step),
    effects: lost.length > 2 ? [] : effects,
    recovery: { nodes: links.flat(), at: end },
  };
}

function describeOther(
  step: FaultStep,
  hasDisks: boolean,
  index: MessageIndex,
  flow: DataFlow,
): Deviation | undefined {
  const common = { at: step.at, steps: [step], effects: [] };
  switch (step.do) {
    case "cut":
    case "heal":
    case "start":
    case "resume":
      return undefined;
    case "kill": {
      const end = endOf(index, step, "start", [step.node]);
      const fault = step.kind === "crash"
        ? "crashed"
        : hasDisks
        ? "lost power"
        : "was killed";
      const when = end - step.at < INSTANT
        ? "at once"
        : `at ${formatTime(end)}`;
      const text = `${step.node} ${fault}, and restarted ${when}.`;
      return { ...common, text, recovery: { nodes: [step.node], at: end } };
    }
    case "pause": {
      const end = endOf(index, step, "resume", [step.node]);
      const text = `${step.node} was paused until ${formatTime(end)}.`;
      return { ...common, text, recovery: { nodes: [step.node], at: end } };
    }
    case "skew":
      return {
        ...common,
        text: `The clock of ${step.node} jumped by ${step.by} ms.`,
      };
    case "remove-member":
    case "add-member": {
      const verb = step.do === "add-member" ? "add" : "remove";
      return {
        ...common,
        text: `${step.via} was asked to ${verb} the member ${step.node}.`,
      };
    }
    default: {
      const message = index.record.messages.at(step.message);
      return message === undefined
        ? { ...common, text: `${describeStep(step)}.` }
        : { ...common, ...describeMessageFault(step.do, message, index, flow) };
    }
  }
}

function describeMessageFault(
  action: "drop" | "delay" | "duplicate" | "stale-read",
  message: RecordedMessage,
  index: MessageIndex,
  flow: DataFlow,
): Pick<Deviation, "at" | "text" | "effects"> {
  const [src, dest] = [partyOf(message.src), partyOf(message.dest)];
  const name = nameOf(message);
  const effects = index.endsOf(message.id);
  const sentAt = index.sentAt(message);
  const [first, second] = index.arrivalsOf(message.id);
  if (first === undefined) {
    const verb = action === "drop"
      ? "was lost"
      : "was delayed, and never arrived";
    return {
      at: sentAt,
      text: `${name} from ${src} to ${dest} ${verb}.`,
      effects,
    };
  }
  if (action === "stale-read") {
    return {
      at: first.time,
      text: `seq-kv answered ${name} from ${src} from an outdated state.`,
      effects: [first, ...first.sent.flatMap(({ id }) => index.endsOf(id))],
    };
  }
  if (action === "duplicate") {
    const again = second === undefined || second.time === first.time
      ? ""
      : `, the second time at ${formatTime(second.time)}`;
    const text = second === undefined
      ? `${name} from ${src} to ${dest} was duplicated, and one copy arrived.`
      : `${dest} received ${name} from ${src} twice${again}.`;
    return { at: first.time, text, effects };
  }
  const took = `took ${
    formatDuration((first.arrivedAt ?? first.time) - sentAt)
  }`;
  const overtaker = overtakerOf(message, first, index, flow);
  if (overtaker?.message === undefined) {
    return {
      at: sentAt,
      text: `${src} sent ${name} to ${dest}, which ${took}.`,
      effects,
    };
  }
  const from = overtaker.message.src === message.src
    ? ""
    : ` from ${partyOf(overtaker.message.src)}`;
  return {
    at: overtaker.time,
    text: `${dest} received ${
      nameOf(overtaker.message)
    }${from} before ${name} from ${src}, which ${took}.`,
    effects: [overtaker, ...effects],
  };
}

/**
 * Finds the message that was sent later but arrived earlier, and that has most
 * in common with the delayed one. A message about other data is of no interest.
 */
function overtakerOf(
  message: RecordedMessage,
  arrival: Moment,
  index: MessageIndex,
  flow: DataFlow,
): Moment | undefined {
  const terms = flow.termsOf(arrival);
  const similarity = (other: Moment): number => {
    const shared = flow.similarity(other, terms);
    if (other.message?.type !== message.type) return shared;
    // The order of two equal messages rarely matters.
    if (index.payloadOf(other) === index.payloadOf(arrival)) return SAME_TYPE;
    return shared + SAME_TYPE +
      (other.message.src === message.src ? SAME_SENDER : 0);
  };
  const isComparable = (other: RecordedMessage) =>
    other.type === message.type ||
    !index.requestOf(other) && !index.requestOf(message);
  const keyOf = (other: RecordedMessage) => index.bodyOf(other).key;
  const hasOtherKey = (other: RecordedMessage) =>
    keyOf(other) !== undefined && keyOf(message) !== undefined &&
    stringifyJson(keyOf(other)) !== stringifyJson(keyOf(message));
  return index.moments.slice(index.originOf(message)?.index, arrival.index)
    .filter(({ node, loss, message: other }) =>
      node === message.dest && loss === undefined && other !== undefined &&
      other.id > message.id && !hasOtherKey(other) && isComparable(other)
    )
    .filter((other) => similarity(other) > 0)
    .toSorted((a, b) => similarity(b) - similarity(a)).at(0);
}
