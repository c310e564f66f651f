/**
 * Finds the rule by which nodes keep some of the values that they receive and
 * ignore others.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { type Message } from "../journal_view.ts";
import { deliveredFact, readFact } from "../steps.ts";
import {
  arrivalOf,
  type BreakPoint,
  findSeparatingPattern,
  hasKills,
  type Pattern,
  valueMessages,
} from "./break_point.ts";
import { Carriers, isRead } from "./carriers.ts";
import { deliverySteps } from "./timeline.ts";
import { gapsOf, type Trace } from "./trace.ts";

/** The circumstances in which one message brought a value to a node. */
interface Delivery {
  readonly isFirst: boolean;
  readonly isLast: boolean;
  /**
   * Whether the node had already received a message with this `msg_id` from
   * another sender.
   */
  readonly hasKnownId: boolean;
  /** Whether the node had already received a value greater than this value. */
  readonly isSmaller: boolean;
}

/** A pattern over all deliveries of one value to one node. */
interface Filter extends Pattern<readonly Delivery[]> {
  readonly type: string;
  readonly text: string;
}

const FILTERS: readonly Filter[] = [{
  type: "only-first-kept",
  matches: (deliveries) => deliveries.every(({ isFirst }) => !isFirst),
  text:
    "Nodes kept only the first value of each message. Store every value in the message.",
}, {
  type: "only-last-kept",
  matches: (deliveries) => deliveries.every(({ isLast }) => !isLast),
  text:
    "Nodes kept only the last value of each message. Store every value in the message.",
}, {
  type: "deduplicated-by-id",
  matches: (deliveries) => deliveries.every(({ hasKnownId }) => hasKnownId),
  text: "Every ignored value came with a `msg_id` that another sender had " +
    "already used. IDs are unique only per sender, so deduplicate by value.",
}, {
  type: "smaller-ignored",
  matches: (deliveries) => deliveries.every(({ isSmaller }) => isSmaller),
  text:
    "Every ignored value arrived after a greater value. Values can arrive in any " +
    "order, so test membership in the set instead of comparing with a maximum.",
}];

/**
 * Explains an ignored value if a single rule accounts for all ignored values.
 */
export function filtered(trace: Trace): BreakPoint | undefined {
  const { run, value } = trace;
  const gap = gapsOf(trace, "ignored").find(({ message }) => message);
  if (gap?.message === undefined) return undefined;
  if (hasKills(run) || !Carriers.of(run).isLiteral) return undefined;
  const ignored: Delivery[][] = [];
  const kept: Delivery[][] = [];
  const reads = run.operations.filter(isRead);
  const inbound = Map.groupBy(valueMessages(run), ({ to }) => to);
  for (const [node, messages] of inbound) {
    const read = reads.findLast((read) => read.node === node);
    if (read === undefined) continue;
    const returned = new Set(read.result.map(String));
    const delivered = messages
      .filter(({ isDelivered, ended }) => isDelivered && ended < read.start)
      .sort((a, b) => a.ended - b.ended);
    for (const [value, deliveries] of deliveriesOf(run, node, delivered)) {
      (returned.has(value) ? kept : ignored).push(deliveries);
    }
  }
  const filter = findSeparatingPattern(FILTERS, ignored, kept);
  return filter && {
    cause: {
      type: filter.type,
      text: say`${gap.node} received ${
        token(value)
      } in a message of type \`${gap.message.type}\` but did not return it. ${filter.text}`,
      facts: [deliveredFact(gap.message), readFact("missed", gap.read, value)],
    },
    steps: deliverySteps([gap.message]),
  };
}

/**
 * Groups the deliveries to a node by value, excluding values that the node
 * received from its own clients.
 */
function deliveriesOf(
  run: RunDocument,
  node: string,
  messages: readonly Message[],
): Map<string, Delivery[]> {
  const carriers = Carriers.of(run);
  const own = carriers.origins.values()
    .filter((origin) => origin.node === node)
    .map((origin) => ({ value: origin.value, at: arrivalOf(run, origin) }))
    .toArray();
  const deliveries = new Map<string, Delivery[]>();
  const firstSenders = new Map<unknown, string>();
  const tied = new Set<string>();
  let maximum = -Infinity;
  for (const message of messages) {
    const { from, body, ended } = message;
    const hasKnownId = body.msg_id !== undefined &&
      firstSenders.getOrInsert(body.msg_id, from) !== from;
    const latest = own.findLast(({ at }) => at < ended);
    maximum = Math.max(maximum, Number(latest?.value ?? -Infinity));
    const values = carriers.valuesOf(message);
    const isTied = own.some(({ at }) => at === ended);
    for (const value of values) {
      if (isTied && !deliveries.has(value)) tied.add(value);
      if (carriers.origins.get(value)?.node === node) continue;
      deliveries.getOrInsert(value, []).push({
        isFirst: value === values[0],
        isLast: value === values.at(-1),
        hasKnownId,
        isSmaller: Number(value) < maximum,
      });
      maximum = Math.max(maximum, Number(value));
    }
  }
  // Skip values that arrived at the same time as a client's request, because
  // the order in which the node handled the two is unknown.
  for (const value of tied) deliveries.delete(value);
  return deliveries;
}
