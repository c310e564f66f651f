/**
 * Determines why a value was lost. Each function returns a cause only if the
 * value's trace proves that cause. The source is the node that received the
 * value from a client.
 *
 * @module
 */
import {
  type Cause,
  counted,
  type Fact,
  say,
  token,
} from "@glomers/checkers/findings";
import { ROUNDING, type RunDocument } from "../../run/document.ts";
import {
  mentions,
  neverCommunicated,
  neverSent,
  serversOf,
} from "../absence.ts";
import { type Message } from "../journal_view.ts";
import { killAt, wasKilled } from "../kills.ts";
import { distinctNodes, formatNodes } from "../node_lists.ts";
import { isSet } from "../setting.ts";
import {
  deliveredFact,
  droppedFact,
  faultFact,
  outcomeFact,
  readFact,
  sentFact,
} from "../steps.ts";
import { storeFacts, StoreLog } from "../store_requests.ts";
import { Carriers } from "./carriers.ts";
import { type Gap, gapsOf, type Trace } from "./trace.ts";
import { type DetectedCause } from "../lesson_link.ts";

/**
 * Returns the cause of the trace's gaps of the given kind. A gap is a node that
 * lacks the value.
 */
export function causeOf(trace: Trace, kind: Gap["kind"]): Cause | undefined {
  const { run } = trace;
  if (run.services.length > 0) {
    // Nodes that use a store need not keep or receive the value themselves.
    const cause = overwrittenInStore(trace);
    if (cause !== undefined || kind !== "killed") return cause;
  }
  switch (kind) {
    case "killed":
      return notStored(trace) ?? noCopyLeft(trace) ?? forgotten(trace);
    case "discarded":
      return discarded(trace);
    case "ignored":
      return notKept(trace);
    case "dropped":
      return notRepeated(trace);
    case "late":
      return tooLate(trace);
    case "unsent":
      return sentNothing(trace) ?? notForwarded(trace) ?? notSent(trace);
    case "unknown":
      return undefined;
  }
}

const nodesOf = (gaps: readonly Gap[]): string[] =>
  gaps.map(({ node }) => node);

const missedFacts = ({ value }: Trace, gaps: readonly Gap[]): Fact[] =>
  gaps.map(({ read }) => readFact("missed", read, value));

function killFacts(trace: Trace): Fact[] {
  const gaps = gapsOf(trace, "killed");
  return [
    ...gaps.flatMap(({ node, kill, proof }) => [
      proof,
      faultFact(kill, [node]),
    ]),
    ...missedFacts(trace, gaps),
  ];
}

/**
 * Proves that no message to a node contained the value after a given time. The
 * proof is meaningful only if the program sends values unencoded.
 */
export function neverSentTo(
  { run, value, origin }: Trace,
  node: string,
  after: number = origin.start - ROUNDING,
): Fact | undefined {
  return Carriers.of(run).isLiteral
    ? neverSent(run, { from: serversOf(run), to: [node], value, after })
    : undefined;
}

/**
 * Returns the facts, or undefined if any fact is undefined because it could not
 * be proven.
 */
export function allProven(
  facts: readonly (Fact | undefined)[],
): readonly Fact[] | undefined {
  return facts.every((fact) => fact !== undefined) ? facts : undefined;
}

/**
 * Detects that the source acknowledged a value and then restarted without it,
 * even though the source had a reliable disk.
 */
function notStored(trace: Trace): Cause | undefined {
  const { run, value, origin, source } = trace;
  const gap = gapsOf(trace, "killed").find(({ node }) => node === source);
  const hasReliableDisk = isSet(run, "disk") && !isSet(run, "wipe") &&
    !isSet(run, "p-corrupt");
  if (!hasReliableDisk || origin.type !== "ok" || gap === undefined) {
    return undefined;
  }
  const { kill } = gap;
  const survivedOnce = run.operations.some(({ node, start, result }) =>
    node === source && start < kill.start && start > firstKill(trace) &&
    Array.isArray(result) && result.includes(value)
  );
  if (survivedOnce) return undefined;
  const delay = Math.round(kill.start - (origin.end ?? origin.start));
  return {
    type: "not-stored",
    text: say`${source} acknowledged ${token(value)}, ${
      wasKilled(kill)
    } ${delay} ms later, and restarted without it. Sync a value to disk before acknowledging it, and load it at startup.`,
    facts: [outcomeFact(origin), ...killFacts(trace)],
  };
}

/**
 * Returns the time at which the source was first killed after it received the
 * value.
 */
function firstKill({ run, source, origin }: Trace): number {
  return run.faults.find(({ kind, nodes, start }) =>
    kind === "kill" && nodes.includes(source) && start >= origin.start
  )?.start ?? Infinity;
}

/** Detects that every node that had the value was killed and lost the value. */
function noCopyLeft(trace: Trace): Cause | undefined {
  const { run, value, gaps } = trace;
  const isEverywhereLost = gaps.length === run.nodes.length &&
    gaps.every(({ kind }) => ["killed", "dropped", "unsent"].includes(kind));
  if (!isEverywhereLost) return undefined;
  const killed = gapsOf(trace, "killed");
  const victims = say`Every node known to have had ${token(value)} (${
    formatNodes(nodesOf(killed))
  }) ${wasKilled(killed[0].kill)}, and none recovered it.`;
  const hasStorage = run.services.length > 0 || isSet(run, "disk");
  const remedy = wereAllDown(run, trace.origin.start)
    ? "All nodes were down at the same time. To survive that, keep values in a store or on a disk"
    : "Send values to restarted nodes, keep them in a store or on a disk";
  return {
    type: "no-copy",
    text: hasStorage
      ? victims
      : say`${victims} ${remedy}, or use \`--allow-loss-on-kill\`.`,
    facts: killFacts(trace),
  };
}

/** Returns whether all nodes were down at some moment after `since`. */
function wereAllDown({ nodes, faults }: RunDocument, since: number): boolean {
  const kills = faults.filter(({ kind }) => kind === "kill");
  const isDown = (node: string, at: number): boolean =>
    kills.some(({ nodes, start, end = Infinity }) =>
      nodes.includes(node) && start <= at && at <= end
    );
  return kills.some(({ start }) =>
    start >= since && nodes.every((node) => isDown(node, start))
  );
}

function forgotten(trace: Trace): Cause {
  const gaps = gapsOf(trace, "killed");
  const isOne = gaps.length === 1;
  const absences = allProven(
    gaps.map(({ node, kill }) =>
      neverSentTo(trace, node, kill.end ?? kill.start)
    ),
  );
  const afterwards = absences === undefined
    ? ""
    : ` No message to ${isOne ? "it" : "them"} contained the value after that.`;
  return {
    type: "forgotten",
    text: say`${formatNodes(nodesOf(gaps))} had ${token(trace.value)}, ${
      wasKilled(gaps[0].kill, gaps.length)
    }, and restarted without it.${afterwards}`,
    facts: [...killFacts(trace), ...absences ?? []],
  };
}

function discarded(trace: Trace): Cause {
  const { value } = trace;
  const [{ node, seen, missed }] = gapsOf(trace, "discarded");
  return {
    type: "discarded",
    text: say`${node} had ${
      token(value)
    } and stopped returning it while it was running. Check that nothing replaces or clears a node's set of values.`,
    facts: [
      readFact("observed", seen, value),
      readFact("missed", missed, value),
    ],
  };
}

function notKept(trace: Trace): Cause {
  const { value, origin, source } = trace;
  const gaps = gapsOf(trace, "ignored");
  const messages = gaps.flatMap(({ message }) => message ?? []);
  if (messages.length === 0) {
    return {
      type: "not-kept",
      text: say`${source} acknowledged ${
        token(value)
      } but did not return it in its own reads.`,
      facts: [outcomeFact(origin), ...missedFacts(trace, gaps)],
    };
  }
  const [{ type }] = messages;
  const alike = messages.filter((message) => message.type === type);
  return {
    type: "not-kept",
    text: say`${formatNodes(alike.map(({ to }) => to))} received ${
      token(value)
    } in a message of type \`${type}\` but did not return it in later reads. Check that the handler adds the value to the set that \`read\` returns.`,
    facts: [...alike.map(deliveredFact), ...missedFacts(trace, gaps)],
  };
}

/**
 * Returns the facts that a message was dropped or arrived while its recipient
 * was down.
 */
export function lossFacts(run: RunDocument, message: Message): Fact[] {
  if (message.isDropped) return [droppedFact(message)];
  const kill = killAt(run, message.to, message.ended);
  return [
    deliveredFact(message),
    ...kill === undefined ? [] : [faultFact(kill, [message.to])],
  ];
}

/** Describes why messages were lost, as the predicate of a sentence. */
function describeLoss(messages: readonly Message[]): string {
  const be = messages.length === 1 ? "was" : "were";
  const fates = new Set(messages.map(({ fate }) => fate));
  if (fates.isSubsetOf(new Set(["arrived", "undelivered"]))) {
    return `${be} addressed to a node that was down`;
  }
  if (fates.size > 1) return `${be} lost`;
  if (fates.has("cut off")) return `${be} dropped by a partition`;
  return fates.has("lost")
    ? `${be} dropped by the network`
    : `${be} dropped by an injected fault`;
}

/** Detects that every message that carried the value to some nodes was lost. */
function notRepeated(trace: Trace): Cause | undefined {
  const { run, value } = trace;
  const gaps = gapsOf(trace, "dropped");
  if (!Carriers.of(run).isLiteral) return undefined;
  const absences = allProven(
    gaps.map(({ node, messages }) =>
      neverSentTo(trace, node, messages[messages.length - 1].sent)
    ),
  );
  const messages = gaps.flatMap((gap) => gap.messages);
  const senders = formatNodes(distinctNodes(messages.map(({ from }) => from)));
  const links = Map.groupBy(messages, ({ from, to }) => `${from} ${to}`);
  const counts = links.values().map(({ length }) => length).toArray();
  const attempts = Math.max(...counts);
  const fewest = Math.min(...counts);
  const sent = say`${senders} sent ${token(value)} to ${
    formatNodes(nodesOf(gaps))
  }`;
  const loss = `${messages.length === 1 ? "The message" : "The messages"} ${
    describeLoss(messages)
  }`;
  const facts = [
    ...messages.flatMap((message) => lossFacts(run, message)),
    ...absences ?? [],
  ];
  const ending = absences === undefined ? "" : ", and no node sent it again";
  const advice = absences === undefined
    ? ""
    : " Keep resending a value until the recipient confirms it.";
  if (attempts > 1) {
    const range = fewest === attempts ? attempts : `${fewest} to ${attempts}`;
    const frequency = links.size > 1
      ? `${range} times each`
      : `a total of ${range} times`;
    return {
      type: "given-up",
      text: say`${sent} ${frequency}. ${loss}${ending}.${advice}`,
      facts,
    };
  }
  return {
    type: "never-repeated",
    text: say`${sent} once. ${loss}${ending}.${advice}`,
    facts,
  };
}

function tooLate(trace: Trace): Cause | undefined {
  if (!Carriers.of(trace.run).isLiteral) return undefined;
  const [gap] = gapsOf(trace, "late");
  const { from, to } = gap.message;
  return {
    type: "too-late",
    text: say`${from} sent ${
      token(trace.value)
    } to ${to}, but the message had not arrived when the last read of ${to} began.`,
    facts: [sentFact(gap.message), ...missedFacts(trace, [gap])],
  };
}

/**
 * Detects that the source sent no messages. This check works regardless of how
 * the program encodes values.
 */
function sentNothing(trace: Trace): DetectedCause | undefined {
  const { run, value, origin, source } = trace;
  const silence = neverCommunicated(run);
  if (silence !== undefined) {
    return {
      type: "never-sent",
      text:
        say`The nodes never sent each other any message, so only ${source} knew of ${
          token(value)
        }. If the nodes are meant to communicate, check that the list of recipients is not empty and that any timer for sending messages is started.`,
      variant: "no-messages",
      facts: [silence, outcomeFact(origin)],
    };
  }
  const absence = neverSent(run, {
    from: [source],
    to: serversOf(run),
    after: origin.start - ROUNDING,
  });
  return absence && {
    type: "never-sent",
    text: say`After ${source} received ${
      token(value)
    }, it never sent another node any message.`,
    facts: [absence, outcomeFact(origin)],
  };
}

/** Detects that the value traveled only one hop from the source. */
function notForwarded(trace: Trace): Cause | undefined {
  const { run, value, source, messages } = trace;
  if (messages.some(({ from }) => from !== source)) return undefined;
  const delivered = messages.filter(({ to, isDelivered }) =>
    isDelivered && to !== source
  );
  const recipients = distinctNodes(delivered.map(({ to }) => to));
  const nodes = nodesOf(gapsOf(trace, "unsent"));
  const absences = allProven(nodes.map((node) => neverSentTo(trace, node)));
  if (recipients.length === 0 || absences === undefined) return undefined;
  // If the client's request did not complete, the source may have been
  // interrupted before it sent the value to every node.
  const advice = Carriers.of(run).forwards || trace.origin.type !== "ok"
    ? ""
    : " Forward new values, or send them to every node.";
  return {
    type: "not-forwarded",
    text: say`${source} sent ${token(value)} to ${
      formatNodes(recipients)
    }, which did not forward it. No message to ${
      formatNodes(nodes)
    } contained it.${advice}`,
    facts: [...delivered.map(deliveredFact), ...absences],
  };
}

function notSent(trace: Trace): Cause | undefined {
  const { value, messages } = trace;
  const nodes = nodesOf(gapsOf(trace, "unsent"));
  const absences = allProven(nodes.map((node) => neverSentTo(trace, node)));
  const elsewhere = messages.length === 0
    ? ""
    : `, although it was in ${
      counted(messages.length, "message")
    } to other nodes`;
  return absences && {
    type: "never-sent",
    text: say`No message to ${formatNodes(nodes)} contained ${
      token(value)
    }${elsewhere}.`,
    facts: [
      ...absences,
      ...messages.slice(0, 1).map((message) => sentFact(message)),
    ],
  };
}

/**
 * Detects that a node overwrote the last stored collection that contained the
 * value.
 */
function overwrittenInStore({ run, value }: Trace): Cause | undefined {
  const { updates } = StoreLog.of(run);
  const contains = (stored: unknown): boolean =>
    typeof stored === "object" && mentions(stored, value);
  const latest = new Map(updates.map((update) => [update.location, update]));
  if (latest.values().some((update) => contains(update.value))) {
    return undefined;
  }
  const update = updates.findLast(({ previous }) => contains(previous?.value));
  if (update?.previous === undefined) return undefined;
  const { node, store, key, previous } = update;
  return {
    type: "lost-update",
    text: say`${previous.node} stored ${token(value)} under the key ${
      token(key)
    } of ${store}, and ${node} overwrote the key with a collection that lacked it. Update shared keys with compare-and-set.`,
    facts: storeFacts(previous, update),
  };
}
