/**
 * Recognizes nodes that send values to the wrong recipients, or to too few.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { isClient } from "../../run/recording.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { distinctNodes, formatNodes } from "../node_lists.ts";
import { deliveredFact, outcomeFact, sentFact } from "../steps.ts";
import { type BreakPoint, hasKills, valueMessages } from "./break_point.ts";
import { Carriers } from "./carriers.ts";
import { allProven, neverSentTo } from "./causes.ts";
import { deliverySteps } from "./timeline.ts";
import { gapsOf, type Trace } from "./trace.ts";

/** A list of nodes for each node. */
type Graph = ReadonlyMap<string, readonly string[]>;

/** Returns the `topology` message that each node was sent. */
function topologyMessages(run: RunDocument): Map<string, Message> {
  return new Map(
    JournalView.of(run).messages
      .filter(({ from, type }) => type === "topology" && isClient(from))
      .map((message) => [message.to, message]),
  );
}

/** Returns the neighbors that the `topology` messages assigned. */
function topologyOf(run: RunDocument): Graph {
  return new Map(
    topologyMessages(run).entries().map(([node, { body }]) => {
      const neighbors: unknown = Object(body.topology)[node];
      return [node, Array.isArray(neighbors) ? neighbors : []];
    }),
  );
}

/** Returns the nodes to which each node ever sent a value. */
function routesOf(run: RunDocument): Graph {
  const bySender = Map.groupBy(valueMessages(run), ({ from }) => from);
  return new Map(
    bySender.entries().map((
      [node, messages],
    ) => [node, distinctNodes(messages.map(({ to }) => to))]),
  );
}

/**
 * Explains why a node lacks the value when the links over which values were
 * sent form no path from the source to that node.
 */
export function noRoute(trace: Trace): BreakPoint | undefined {
  const { run, value, source, messages } = trace;
  if (messages.length === 0 || hasKills(run)) return undefined;
  const routes = routesOf(run);
  const reachable = new Set([source]);
  for (const node of reachable) {
    for (const recipient of routes.get(node) ?? []) reachable.add(recipient);
  }
  const nodes = gapsOf(trace, "unsent").map(({ node }) => node)
    .filter((node) => !reachable.has(node));
  const absences = allProven(nodes.map((node) => neverSentTo(trace, node)));
  if (nodes.length === 0 || absences === undefined) return undefined;
  const mistake = mistakeIn(run, routes);
  // If nodes never forward values, the missing links are not necessarily the
  // cause.
  if (mistake === undefined && !Carriers.of(run).forwards) return undefined;
  const group = formatNodes(distinctNodes([...reachable]));
  const explanation = mistake?.text ??
    `${group} sent values only among themselves. Check each node's list of recipients.`;
  return {
    cause: {
      type: mistake?.type ?? "no-route",
      text: say`${explanation} No message to ${formatNodes(nodes)} contained ${
        token(value)
      }.`,
      facts: [
        ...valueMessages(run).filter(firstOfLink())
          .filter(({ from }) => reachable.has(from))
          .map((message) => sentFact(message)),
        ...absences,
      ],
    },
    steps: deliverySteps(messages.filter(({ isDelivered }) => isDelivered)),
  };
}

/**
 * Returns a filter that accepts only the first message between each pair of
 * nodes.
 */
function firstOfLink(): (message: Message) => boolean {
  const firsts = new Map<string, Message>();
  return (message) =>
    firsts.getOrInsert(`${message.from} ${message.to}`, message) === message;
}

interface Mistake {
  readonly type: string;
  readonly text: string;
}

/**
 * Finds a common programming mistake that would produce exactly the recipients
 * observed for every node that sent a value.
 */
function mistakeIn(run: RunDocument, routes: Graph): Mistake | undefined {
  if (routes.size < 2) return undefined;
  const sendsTo = (expected: (node: string) => readonly string[]): boolean =>
    routes.entries().every(([node, recipients]) =>
      `${recipients}` === `${distinctNodes(expected(node))}`
    );
  if (sendsTo((node) => [node])) {
    return {
      type: "sent-to-self",
      text: "Nodes sent values only to themselves. Check the `dest` field.",
    };
  }
  const topology = topologyOf(run);
  const neighbors = (node: string) => topology.get(node) ?? [];
  const peers = (node: string) => run.nodes.filter((peer) => peer !== node);
  const lists = [
    { noun: "neighbor in the topology", of: neighbors },
    { noun: "peer in `node_ids`", of: peers },
  ];
  for (const { noun, of } of lists) {
    if (routes.keys().every((node) => of(node).length < 2)) continue;
    if (sendsTo((node) => of(node).slice(0, 1))) {
      return {
        type: "first-recipient-only",
        text: `Nodes sent values only to their first ${noun}. Check for a ` +
          "`return`, `break` or endless wait in the loop over recipients.",
      };
    }
    if (sendsTo((node) => of(node).slice(-1))) {
      return {
        type: "last-recipient-only",
        text: `Nodes sent values only to their last ${noun}. Check for a ` +
          "callback or message object that is shared by all iterations of a loop.",
      };
    }
  }
  // If a node's topology entry lists all other nodes, a program that wrongly
  // uses that entry everywhere looks the same as a program that never sends to
  // that node.
  const isDistinctive = (owner: string): boolean =>
    neighbors(owner).length < peers(owner).length;
  const owner = topology.keys().find((owner) =>
    sendsTo(() => neighbors(owner)) || isDistinctive(owner) &&
      sendsTo((node) => neighbors(owner).filter((other) => other !== node))
  );
  return owner === undefined ? undefined : {
    type: "wrong-neighbors",
    text: `Nodes sent values only to ${
      formatNodes(neighbors(owner))
    }, the topology's entry for ${owner}. Each node must look up its own ID in the topology.`,
  };
}

/**
 * Finds the first node that had the value and did not send it to a neighbor.
 */
export function neighborOmitted(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source, messages } = trace;
  if (hasKills(run) || origin.type !== "ok") return undefined;
  const topology = topologyOf(run);
  const followsTopology = routesOf(run).entries().every(([node, recipients]) =>
    recipients.every((recipient) => topology.get(node)?.includes(recipient))
  );
  if (!followsTopology || messages.length === 0) return undefined;
  const unsent = new Set(gapsOf(trace, "unsent").map(({ node }) => node));
  const deliveries = messages.filter(({ isDelivered }) => isDelivered)
    .sort((a, b) => a.ended - b.ended);
  for (const node of new Set([source, ...deliveries.map(({ to }) => to)])) {
    const omitted = (topology.get(node) ?? []).filter((to) => unsent.has(to));
    const absences = allProven(omitted.map((to) => neverSentTo(trace, to)));
    if (omitted.length === 0 || absences === undefined) continue;
    const isSource = node === source;
    // If no node ever forwards values, leave the explanation to that more
    // general cause.
    if (!isSource && !Carriers.of(run).forwards) return undefined;
    const delivery = deliveries.find(({ to }) => to === node && !isSource);
    const sent = messages.filter(({ from }) => from === node);
    const recipients = formatNodes(distinctNodes(sent.map(({ to }) => to)));
    const action = sent.length === 0
      ? "did not forward it"
      : `sent it only to ${recipients}`;
    const noun = omitted.length === 1 ? "a neighbor" : "neighbors";
    return {
      cause: {
        type: "neighbor-omitted",
        text: say`${node} received ${token(value)} from ${
          delivery?.from ?? "its client"
        } and ${action}, although the topology lists ${
          formatNodes(omitted)
        } as ${noun}. Send each new value to every neighbor.`,
        facts: [
          delivery ? deliveredFact(delivery) : outcomeFact(origin),
          ...sent.filter(firstOfLink()).map((message) => sentFact(message)),
          ...absences,
        ],
      },
      steps: [
        ...deliverySteps(delivery ? [delivery] : []),
        ...deliverySteps(sent.filter(({ isDelivered }) => isDelivered)),
      ],
    };
  }
  return undefined;
}
