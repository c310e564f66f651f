/**
 * Explains a wrong read of a counter that the nodes keep in their own memory
 * rather than in a key-value store.
 *
 * @module
 */
import { counted, say, type Step, token } from "@glomers/checkers/findings";
import { mentions, neverCommunicated, neverSent } from "../absence.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";
import { killsOf, wasKilled } from "../kills.ts";
import {
  clientOf,
  deliveredFact,
  describeDrop,
  droppedFact,
  droppedStep,
  faultFact,
  faultStep,
  outcomeFact,
  outcomeStep,
} from "../steps.ts";
import {
  type Add,
  type Explanation,
  isAcknowledged,
  total,
  type WrongRead,
} from "./wrong_read.ts";

export function explainFromPeers(wrong: WrongRead): Explanation | undefined {
  return notReplicated(wrong) ?? forgotten(wrong) ?? droppedAdds(wrong) ??
    duplicatedAdds(wrong);
}

function addStep(add: Add): Step {
  return outcomeStep(add, say`${clientOf(add)} added ${token(add.value)}.`);
}

/**
 * Explains a read by a node that received no peer messages and returned the sum
 * of its own adds.
 */
function notReplicated(wrong: WrongRead): Explanation | undefined {
  const { run, node, adds, result } = wrong;
  const acknowledged = adds.filter(isAcknowledged);
  const remote = acknowledged.filter((add) => add.node !== node);
  const example = remote.find(({ value }) => value !== 0);
  const silence = neverCommunicated(run);
  const absence = silence ?? neverSent(run, {
    from: run.nodes.filter((other) => other !== node),
    to: [node],
  });
  if (
    absence === undefined || example === undefined ||
    result !== total(acknowledged) - total(remote) ||
    !wrong.isFixedBy(total(remote))
  ) return undefined;
  const reason = silence === undefined
    ? `The other nodes never sent ${node} any message`
    : "The nodes never sent any message to each other or to a store";
  return {
    cause: {
      type: "no-replication",
      text: say`${reason}, so ${node} counted only its own adds.`,
      facts: [absence, outcomeFact(wrong.read)],
    },
    steps: [addStep(example)],
  };
}

/**
 * Explains a read that is missing exactly the adds that its node had
 * acknowledged before it was killed.
 */
function forgotten(wrong: WrongRead): Explanation | undefined {
  const { run, node, adds, end, read } = wrong;
  const kill = killsOf(run, node, -Infinity, end).at(-1);
  if (kill === undefined) return undefined;
  const earlier = adds.filter((add) =>
    isAcknowledged(add) && add.start < kill.start
  );
  const own = earlier.filter((add) => add.node === node);
  const example = own.findLast(({ value }) => value !== 0);
  if (example === undefined) return undefined;
  const later = adds.filter((add) =>
    isAcknowledged(add) && add.start >= kill.start && add.node === node
  );
  // Without replication, only the node's own later adds remain.
  const isIsolated = neverCommunicated(run) !== undefined &&
    wrong.result === total(later) && total(own) !== 0;
  const isExplained = isIsolated || wrong.isFixedBy(total(own)) ||
    wrong.isFixedBy(total(earlier));
  if (!isExplained) return undefined;
  const isolation = isIsolated && run.nodes.length > 1
    ? " It also lacks the adds of the other nodes."
    : "";
  return {
    cause: {
      type: "forgotten",
      text: say`${node} ${
        wasKilled(kill)
      } and restarted without the adds that it had previously acknowledged.${isolation}`,
      facts: [outcomeFact(example), faultFact(kill, [node]), outcomeFact(read)],
    },
    steps: [
      addStep(example),
      faultStep(kill, [node], say`${node} ${wasKilled(kill)}.`),
    ],
  };
}

/**
 * An add that another node handled, and the single message that forwarded the
 * add to the node that served the read.
 */
interface Forward {
  readonly add: Add;
  readonly value: number;
  readonly message: Message;
}

/**
 * Pairs each add that another node handled with the request that forwarded it
 * to the node that served the read. Returns undefined unless there is exactly
 * one request per add and each request contains the amount that was added.
 */
function forwardsTo(wrong: WrongRead): Forward[] | undefined {
  const { run, node, adds } = wrong;
  const journal = JournalView.of(run);
  if (!journal.isComplete) return undefined;
  const forwards: Forward[] = [];
  for (const peer of run.nodes.filter((other) => other !== node)) {
    const messages = sentDuring(journal.between(peer, node), 0, wrong.end)
      .filter(({ isReply }) => !isReply);
    const peerAdds = adds.filter((add) => add.node === peer);
    let next = 0;
    for (const add of peerAdds) {
      const message = messages.at(next);
      const isForward = message !== undefined &&
        sentDuring([message], add.start, add.end).length > 0 &&
        mentions(message.payload, add.value);
      if (isForward) {
        forwards.push({ add, value: add.value, message });
        next += 1;
      } else if (isAcknowledged(add) && add.value !== 0) return undefined;
    }
    if (next < messages.length) return undefined;
  }
  return forwards;
}

function droppedAdds(wrong: WrongRead): Explanation | undefined {
  const dropped = (forwardsTo(wrong) ?? []).filter(({ add, message }) =>
    message.isDropped && isAcknowledged(add) && add.value !== 0
  );
  if (!wrong.isFixedBy(total(dropped))) return undefined;
  const [{ add, message }] = dropped;
  return {
    cause: {
      type: "never-repeated",
      text:
        say`The other nodes sent each add to ${wrong.node} only once, and the result is missing the adds from ${
          counted(dropped.length, "dropped message")
        }. Retry, or send totals instead of increments.`,
      variant: "duplicated-message",
      facts: dropped.map(({ message }) => droppedFact(message)),
    },
    steps: [addStep(add), droppedStep(message, [describeDrop([message])])],
  };
}

function duplicatedAdds(wrong: WrongRead): Explanation | undefined {
  const journal = JournalView.of(wrong.run);
  const copies = (forwardsTo(wrong) ?? []).flatMap((forward) =>
    journal.duplicatesOf(forward.message)
      .filter((at) => at <= wrong.end && forward.value !== 0)
      .map((at) => ({ ...forward, at }))
  );
  if (!wrong.isFixedBy(-total(copies))) return undefined;
  const [{ add, message, at }] = copies;
  return {
    cause: {
      type: "done-twice",
      text:
        say`The network delivered some adds to ${wrong.node} more than once, and the result includes every copy. Detect duplicates, or send totals instead of increments.`,
      facts: copies.map(({ message }) => deliveredFact(message)),
    },
    steps: [addStep(add), {
      at,
      text: say`${message.to} received the add from ${message.from} again.`,
      message: message.id,
      facts: [deliveredFact(message)],
    }],
  };
}
