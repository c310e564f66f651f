/**
 * Detects message loops: errors sent in reply to errors, and messages that
 * nodes forward in a cycle.
 *
 * @module
 */
import { say, times } from "@glomers/checkers/findings";
import { type Message } from "../journal_view.ts";
import { sentFact } from "../steps.ts";
import { type Bug, largestFirst, sendingStep, typeOf } from "./bug.ts";
import { contentOf, type Traffic } from "./traffic.ts";

/**
 * A margin for loop detection. A chain of messages is treated as a loop if it
 * is this many hops longer than needed to visit every node twice.
 */
const EXTRA_HOPS = 10;
/**
 * The maximum time between a node receiving a message and sending the next one
 * for the send to count as forwarding, in ms.
 */
const FORWARDING_TIME = 5;
/**
 * The number of copies of a message per second, from one node to another, that
 * indicates a loop. A retry timer is assumed not to reach this rate.
 */
const STORM_RATE = 500;
/** The number of hops that a timeline shows. */
const SHOWN_HOPS = 3;

/** Finds the largest loop of errors and the largest forwarding loop. */
export function findLoops(traffic: Traffic): Bug[] {
  const messages = traffic.peerMessages();
  const minHops = 2 * traffic.run.nodes.length + EXTRA_HOPS;
  const errors = messages.filter(({ type }) => type === "error");
  const errorHops = loopIn(errors, minHops);
  const others = messages.filter(({ type }) => type !== "error");
  const forwarded = largestFirst(others, contentOf).values()
    .filter((copies) => copies.length >= minHops && !copies[0].isReply)
    .map((copies) => ({ copies, hops: loopIn(copies, minHops) }))
    .find(({ hops }) => hops !== undefined);
  const isAnswering = errors.some((error) =>
    traffic.journal.requestOf(error)?.type === "error" ||
    traffic.lastDeliveries(error.from, error.sent, 1, error.id)[0]?.type ===
      "error"
  );
  return [
    ...errorHops && isAnswering ? [errorLoop(errors, errorHops)] : [],
    ...forwarded?.hops
      ? [forwardingLoop(forwarded.copies, forwarded.hops)]
      : [],
  ];
}

/**
 * Returns the first hops of a loop among the given messages, if there is a
 * loop.
 */
const loopIn = (messages: readonly Message[], minHops: number) =>
  longChain(messages, minHops) ?? storm(messages);

/**
 * Finds a chain in which each message was sent as soon as the previous message
 * arrived.
 */
function longChain(
  messages: readonly Message[],
  minHops: number,
): Message[] | undefined {
  const events = messages.flatMap((message) => [
    { message, at: message.sent, isDelivery: false },
    ...message.isDelivered
      ? [{ message, at: message.ended, isDelivery: true }]
      : [],
  ]).toSorted((a, b) => a.at - b.at);
  const chains = new Map<Message, { hops: number; first: Message[] }>();
  const lastReceived = new Map<string, Message>();
  for (const { message, at, isDelivery } of events) {
    if (isDelivery) {
      lastReceived.set(message.to, message);
      continue;
    }
    const previous = lastReceived.get(message.from);
    const chain = previous && at - previous.ended <= FORWARDING_TIME
      ? chains.get(previous)
      : undefined;
    const { hops = 0, first = [] } = chain ?? {};
    if (hops >= minHops) return first;
    chains.set(message, {
      hops: hops + 1,
      first: hops < SHOWN_HOPS ? [...first, message] : first,
    });
  }
  return undefined;
}

/**
 * Recognizes a loop by its message rate. This works even if overloaded nodes no
 * longer forward messages immediately.
 */
function storm(messages: readonly Message[]): Message[] | undefined {
  const [busiest = []] = largestFirst(
    messages,
    ({ from, to }) => `${from} ${to}`,
  );
  const isFast = busiest.some(({ sent }, i) =>
    i >= STORM_RATE && sent - busiest[i - STORM_RATE].sent <= 1000
  );
  const isCircular = isFast &&
    messages.some(({ to }) => to === busiest[0].from);
  return isCircular ? messages.slice(0, SHOWN_HOPS) : undefined;
}

function errorLoop(errors: readonly Message[], hops: readonly Message[]): Bug {
  return {
    draft: {
      type: "error-loop",
      headline: say`Nodes keep answering each other's errors with errors`,
      remarks: [
        say`They sent each other at least ${errors.length} errors. A node should ignore a reply that it does not expect, and must not answer an error.`,
      ],
      facts: [sentFact(hops[0])],
      steps: hops.map(sendingStep),
    },
    failures: [],
    isNoteworthy: true,
  };
}

function forwardingLoop(
  copies: readonly Message[],
  hops: readonly Message[],
): Bug {
  return {
    draft: {
      type: "forwarding-loop",
      headline: say`Nodes keep forwarding the same ${
        typeOf(hops[0])
      } to each other`,
      remarks: [
        say`They sent it at least ${
          times(copies.length)
        }. A node should forward a message only the first time it sees it.`,
      ],
      facts: [sentFact(hops[0])],
      steps: hops.map(sendingStep),
    },
    failures: [],
    isNoteworthy: true,
  };
}
