/**
 * Explains `lin-kv` reads that a node answered from an outdated local copy of
 * the value.
 *
 * @module
 */
import { say, type Step, token } from "@glomers/checkers/findings";
import {
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../../run/document.ts";
import { neverSent, serversOf } from "../absence.ts";
import { type Explanation } from "../counters/wrong_read.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { accessesOf } from "../local_replay.ts";
import {
  deliveredFact,
  deliveredStep,
  outcomeFact,
  sentFact,
} from "../steps.ts";

/**
 * Detects that a node answered a read with the last value that it had received
 * from a peer, although the peer had since sent a newer value. The `witness`
 * operation must already have read or written that newer value.
 */
export function outdatedCopy(
  run: RunDocument,
  read: Operation,
  witness: Operation,
): Explanation | undefined {
  const journal = JournalView.of(run);
  const request = journal.clientRequest(read);
  const reply = request && journal.repliesTo(request).at(0);
  const { key, value: observed } = accessesOf(read).at(0) ?? {};
  const value = accessesOf(witness).at(-1)?.value;
  if (
    !request || !reply || read.f !== "read" || witness.type !== "ok" ||
    (witness.end ?? Infinity) > read.start || value === observed
  ) return undefined;
  const node = request.to;
  const silence = neverSent(run, {
    from: [node],
    to: serversOf(run),
    after: request.ended - ROUNDING,
    until: reply.sent,
  });
  const copies = journal.sentTo(node).filter(({ from, body, isReply, sent }) =>
    run.nodes.includes(from) && !isReply && sent <= reply.sent &&
    `${body.key}` === `${key}`
  );
  const hasArrived = ({ isDelivered, ended }: Message): boolean =>
    isDelivered && ended < reply.sent;
  const older = copies.filter(hasArrived)
    .sort((a, b) => a.ended - b.ended).at(-1);
  if (!silence || !older || older.body.value !== observed) return undefined;
  const newer = copies.find(({ id, from, type, body }) =>
    id > older.id && from === older.from && type === older.type &&
    body.value === value
  );
  // If the newer value arrived at the same time as the node replied, it is
  // unknown which happened first.
  if (newer === undefined || newer.ended === reply.sent) return undefined;

  const { from, type } = older;
  const arrival = (copy: Message): Step =>
    deliveredStep(
      copy,
      say`${node} received ${from}'s \`${type}\` with ${
        token(copy.body.value)
      }.`,
    );
  const isReordered = hasArrived(newer);
  const reason = isReordered
    ? say`The two messages arrived in the opposite order, and ${node} returned the older value`
    : say`Only the older message had arrived`;
  return {
    cause: {
      type: isReordered ? "reordered-copies" : "stale-replica",
      text:
        say`${node} answered the read from its own state, without asking another node. ${from} had sent it a \`${type}\` with ${
          token(observed)
        } and then one with ${token(value)}. ${reason}.`,
      facts: [
        silence,
        outcomeFact(read),
        outcomeFact(witness),
        sentFact(older),
        deliveredFact(older),
        sentFact(newer),
        ...isReordered ? [deliveredFact(newer)] : [],
      ],
    },
    steps: (isReordered ? [newer, older] : [older]).map(arrival),
  };
}
