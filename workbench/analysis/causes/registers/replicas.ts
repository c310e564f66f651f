/**
 * Explains `lin-kv` anomalies caused by the way in which a node coordinates
 * with its peers or with a storage service.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import {
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../../run/document.ts";
import { mentions, neverDelivered, neverSent, serversOf } from "../absence.ts";
import { type Explanation } from "../counters/wrong_read.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";
import { accessesOf } from "../local_replay.ts";
import {
  deliveredStep,
  describeDrop,
  droppedStep,
  outcomeFact,
  sentFact,
} from "../steps.ts";
import { storeFacts, StoreLog } from "../store_requests.ts";
import { formatStoredValue, storeStep } from "../store_steps.ts";

/**
 * Detects that a node answered a request from its own state, without consulting
 * another node, before an acknowledged update had reached it.
 */
export function staleReplica(
  run: RunDocument,
  operation: Operation,
  update: Operation,
): Explanation | undefined {
  const journal = JournalView.of(run);
  const request = journal.clientRequest(operation);
  const reply = request && journal.repliesTo(request).at(0);
  const written = accessesOf(update).find(({ f }) => f === "w");
  if (!request || !reply || !written || operation.f === "write") {
    return undefined;
  }
  const { key, value } = written;
  const observed = accessesOf(operation).at(0);
  // A node need not know of an update that has not been acknowledged yet.
  const isAcknowledged = (update.end ?? Infinity) <= reply.sent + ROUNDING;
  if (observed?.value === value || !isAcknowledged) return undefined;
  const node = request.to;
  const inbound = { from: serversOf(run), to: [node], until: reply.sent };
  const after = request.ended - ROUNDING;
  const silence = neverSent(run, {
    from: [node],
    to: serversOf(run),
    after,
    until: reply.sent,
  });
  const alone = silence ?? neverDelivered(run, { ...inbound, after });
  if (alone === undefined) return undefined;
  const copies = sentDuring(journal.sentTo(node), update.start, reply.sent)
    .filter(({ from, payload, isReply }) =>
      run.nodes.includes(from) && !isReply && mentions(payload, key) &&
      mentions(payload, value)
    );
  const hasArrived = copies
    .some(({ isDelivered, ended }) =>
      isDelivered && ended < reply.sent - ROUNDING
    );
  if (hasArrived) return undefined;
  const contact = silence === undefined ? "waiting for" : "asking";
  const answered =
    say`${node} answered the ${operation.f} from its own state, without ${contact} another node`;
  const facts = [alone, outcomeFact(operation), outcomeFact(update)];
  const [copy] = copies;
  if (copy === undefined) {
    const absence = neverDelivered(run, {
      ...inbound,
      value,
      after: update.start,
    });
    if (absence === undefined || update.node === node) return undefined;
    const text = say`${answered}. No message with the value ${
      token(value)
    } had reached it since the ${update.f} by ${who(update)} began.`;
    return {
      cause: { type: "stale-replica", text, facts: [...facts, absence] },
      steps: [],
    };
  }
  const message = say`${copy.from}'s \`${copy.type}\` with ${token(value)}`;
  const isDropped = copy.isDropped && copy.ended <= reply.sent;
  const drops = isDropped ? [droppedStep(copy, [describeDrop([copy])])] : [];
  const arrivals = copy.isDelivered
    ? [deliveredStep(copy, say`${node} received ${message}.`)]
    : [];
  const steps = [...drops, ...arrivals];
  return {
    cause: {
      type: "stale-replica",
      text: say`${answered}, and ${message} ${
        describeDeliveryAt(copy, reply.sent)
      }.`,
      facts: [
        ...facts,
        sentFact(copy),
        ...steps.flatMap((step) => step.facts ?? []),
      ],
    },
    steps,
  };
}

/**
 * Describes what had happened to a message that had not arrived before `time`.
 */
function describeDeliveryAt(
  { ended, isDropped }: Message,
  time: number,
): string {
  if (Number.isNaN(ended) || ended > time + ROUNDING) {
    return "was still in flight to it";
  }
  return isDropped
    ? "had been dropped"
    : "did not arrive until the moment of the reply";
}

/**
 * Detects that a node acknowledged a `cas` although every matching request that
 * it forwarded was rejected.
 */
export function ignoredRefusal(
  run: RunDocument,
  operation: Operation,
): Explanation | undefined {
  const { f, type, node = "", start, end = start } = operation;
  if (f !== "cas" || type !== "ok") return undefined;
  const journal = JournalView.of(run);
  const { key, from, to } = casOf(operation);
  const requests = sentDuring(journal.sentBy(node), start, end)
    .filter(({ type, body }) =>
      type === "cas" && `${body.key}` === `${key}` && body.from === from &&
      body.to === to
    );
  const replies = requests.map((request) => journal.repliesTo(request).at(0));
  const [reply] = replies;
  const areRefused = replies.every((other) => other?.type === "error");
  if (!journal.isComplete || !reply?.isDelivered || !areRefused) {
    return undefined;
  }
  const refusal = say`error ${token(reply.body.code)} from ${reply.from}`;
  return {
    cause: {
      type: "error-ignored",
      text: say`${node} forwarded the cas by ${
        who(operation)
      } and replied \`cas_ok\`, although the result was ${refusal}. Wait for the result and pass errors on.`,
      facts: [outcomeFact(operation), sentFact(requests[0]), sentFact(reply)],
    },
    steps: [deliveredStep(reply, say`${node} received ${refusal}.`)],
  };
}

/**
 * Detects that a node implemented a `cas` as a read and a `write`, and that the
 * `write` overwrote a value other than the expected one.
 */
export function nonAtomicCas(
  run: RunDocument,
  operation: Operation,
): Explanation | undefined {
  if (operation.f !== "cas" || operation.type !== "ok") return undefined;
  const { key, from, to } = casOf(operation);
  const requests = StoreLog.of(run).during(operation)
    .filter((request) => `${request.key}` === `${key}`);
  const writes = requests
    .filter(({ type, value }) => type === "write" && value === to);
  const [write] = writes;
  const read = requests.find(({ type, value, reply }) =>
    type === "read" && value === from && reply.id < write?.request.id
  );
  if (
    read === undefined || write.previous === undefined ||
    write.previous.reply.id < read.reply.id ||
    requests.some(({ type }) => type === "cas") ||
    writes.some(({ previous }) => previous?.value === from)
  ) return undefined;
  const { node, store, previous } = write;
  return {
    cause: {
      type: "lost-update",
      text:
        say`${node} executed a cas as a read and a write, which is not atomic: it read ${
          formatStoredValue(from)
        } and wrote ${formatStoredValue(to)}, but ${previous.node} had stored ${
          formatStoredValue(previous.value)
        } in between. Use the \`cas\` of ${store}.`,
      facts: [outcomeFact(operation), ...storeFacts(read, previous, write)],
    },
    steps: [storeStep(read), storeStep(write)],
  };
}

/** Returns the key and the two values of a successful `cas`. */
function casOf(operation: Operation): Record<"key" | "from" | "to", unknown> {
  const [read, write] = accessesOf(operation);
  return { key: read?.key, from: read?.value, to: write?.value };
}
