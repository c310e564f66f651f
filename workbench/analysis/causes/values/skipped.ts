/**
 * Recognizes a node that left a client's value out of its messages to a peer.
 *
 * @module
 */
import { counted, say, type Step, token } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { deliveredStep, outcomeFact, sentFact, sentStep } from "../steps.ts";
import {
  arrivalOf,
  type BreakPoint,
  findSeparatingPattern,
  hasKills,
  type Pattern,
} from "./break_point.ts";
import { Carriers } from "./carriers.ts";
import { neverSentTo } from "./causes.ts";
import { gapsOf, type Trace } from "./trace.ts";

/**
 * A record of whether a node sent one client's value to one peer, and of when
 * the value arrived relative to the node's messages to that peer.
 */
interface Sample {
  readonly isSent: boolean;
  /** A batch that was in flight when the value arrived, and the reply to it. */
  readonly pending?: readonly [request: Message, reply: Message];
  /**
   * Whether the value was the first to arrive between two consecutive messages
   * to the peer.
   */
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

interface SkipPattern extends Pattern<Sample> {
  readonly type: string;
  readonly text: string;
}

const PATTERNS: readonly SkipPattern[] = [{
  type: "skipped-in-flight",
  matches: ({ pending }) => pending !== undefined,
  text:
    "Every omitted value arrived while an earlier batch was awaiting its reply. " +
    "When the reply arrives, remove only that batch's values from the queue.",
}, {
  type: "skipped-all-but-last",
  matches: ({ isLast }) => !isLast,
  text: "When several values arrived from clients, only the newest was sent. " +
    "Add each new value to the pending batch instead of overwriting the previous value.",
}, {
  type: "skipped-first",
  matches: ({ isFirst }) => isFirst,
  text: "Each batch omitted its first value. Check for an off-by-one index.",
}, {
  type: "skipped-last",
  matches: ({ isLast }) => isLast,
  text: "Each batch omitted its last value. Check for an off-by-one index.",
}];

const GENERAL_ADVICE =
  "Check how the node chooses the values and recipients of a message.";

/**
 * Explains why a peer lacks a value although the source kept sending it other
 * values.
 */
export function skipped(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source } = trace;
  if (origin.type !== "ok" || hasKills(run)) return undefined;
  const carriers = Carriers.of(run);
  // An empty batch also marks the boundary between two batches.
  const batches = JournalView.of(run).serverMessages()
    .filter(({ type }) => carriers.valueTypes.has(type));
  const links = Map.groupBy(batches, linkOf);
  for (const { node } of gapsOf(trace, "unsent")) {
    const link = links.get(linkOf({ from: source, to: node })) ?? [];
    const later = link.filter((message) =>
      message.sent > (origin.end ?? Infinity) &&
      carriers.valuesOf(message).length > 0
    );
    const absence = later.length > 0 ? neverSentTo(trace, node) : undefined;
    if (absence === undefined) continue;
    const samples = [...links.values()].flatMap((all) => samplesOf(run, all));
    const pattern = findSeparatingPattern(
      PATTERNS,
      samples.filter(({ isSent }) => !isSent),
      samples.filter(({ isSent }) => isSent),
    );
    const pending = pattern?.type === "skipped-in-flight"
      ? pendingAt(run, link, origin)
      : undefined;
    const next = link.find(({ sent }) => sent > (origin.end ?? Infinity)) ??
      later[0];
    return {
      cause: {
        type: pattern?.type ?? "skipped",
        text: say`${source} had ${token(value)} and then sent ${node} ${
          counted(later.length, "message")
        } with other values, but none with this value. ${
          pattern?.text ?? GENERAL_ADVICE
        }`,
        facts: [outcomeFact(origin), sentFact(next), absence],
      },
      steps: [
        ...pending ? pendingSteps(trace, ...pending) : [],
        sentStep(
          next,
          say`${source} sent ${node} its next \`${next.type}\`, without the value.`,
        ),
      ],
    };
  }
  return undefined;
}

const linkOf = ({ from, to }: Pick<Message, "from" | "to">): string =>
  `${from} ${to}`;

function pendingSteps(
  { run, origin }: Trace,
  request: Message,
  reply: Message,
): Step[] {
  const { from, to, type } = request;
  const asked = JournalView.of(run).clientRequest(origin);
  // If the client sent its request before the node sent the batch, add a step
  // to show that the request reached the node only after the batch had left.
  const arrival = asked && origin.start < request.sent
    ? [deliveredStep(asked, say`${from} received the client's request.`)]
    : [];
  return [
    sentStep(request, say`${from} sent ${to} an earlier batch (\`${type}\`).`),
    ...arrival,
    deliveredStep(reply, say`${from} received the reply to that batch.`),
  ];
}

/**
 * Returns the batch that was awaiting its reply when a client's value arrived,
 * together with that reply.
 */
function pendingAt(
  run: RunDocument,
  link: readonly Message[],
  origin: Operation,
): Sample["pending"] {
  const journal = JournalView.of(run);
  const at = arrivalOf(run, origin);
  const request = link.findLast(({ sent }) => sent < at);
  const reply = request &&
    journal.repliesTo(request).find(({ isDelivered }) => isDelivered);
  return request && reply && reply.ended >= at ? [request, reply] : undefined;
}

/**
 * Returns a sample for each value that the sender received from a client before
 * it sent its last message on a link.
 */
function samplesOf(run: RunDocument, link: readonly Message[]): Sample[] {
  const carriers = Carriers.of(run);
  const sent = new Set(link.flatMap((message) => carriers.valuesOf(message)));
  // If a value and a reply arrive at the same time, the order in which the node
  // handled them is unknown.
  const isTied = (origin: Operation): boolean =>
    pendingAt(run, link, origin)?.[1].ended === arrivalOf(run, origin);
  const origins = carriers.origins.values()
    .filter(({ node, type }) => node === link[0].from && type === "ok");
  const batches = Map.groupBy(origins, (origin) => {
    const at = arrivalOf(run, origin);
    return link.find((message) => message.sent >= at);
  });
  batches.delete(undefined);
  return [...batches.values()].flatMap((batch) =>
    batch.filter((origin) => !isTied(origin)).map((origin) => ({
      isSent: sent.has(`${origin.value}`),
      pending: pendingAt(run, link, origin),
      isFirst: origin === batch[0],
      isLast: origin === batch.at(-1),
    }))
  );
}
