/**
 * Identifies how the nodes of a counter merge the counts that they receive from
 * peers. It replays the messages that each node received under each candidate
 * merge rule, and compares the predicted results with the node's actual reads.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { isClient } from "../../run/recording.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";
import {
  deliveredFact,
  deliveredStep,
  droppedFact,
  droppedStep,
  outcomeFact,
} from "../steps.ts";
import {
  type Explanation,
  isCount,
  total,
  type WrongRead,
} from "./wrong_read.ts";

const RULES = {
  max: Math.max,
  replace: (_own: number, received: number): number => received,
  sum: (own: number, received: number): number => own + received,
};

/** A hypothesis about how the nodes merge a peer's counts into their own. */
interface Merge {
  readonly rule: keyof typeof RULES;
  /** The name of the message field that contains the counts. */
  readonly field: string;
  /**
   * Whether the field contains one count per node rather than a single total.
   */
  readonly isPerNode: boolean;
}

/** The predicted behavior of one node under a hypothesis. */
interface Replay {
  /** The predicted result of each read request. */
  readonly reads: ReadonlyMap<Message, number>;
  /** The deliveries that were merged, including duplicates. */
  readonly merged: readonly Message[];
  /**
   * The first merged message that overwrote a count and thereby lost a recent
   * add.
   */
  readonly loss?: { readonly add: Message; readonly message: Message };
}

/**
 * The minimum fraction of reads that a rule must predict correctly. It is below
 * 1 because the order of simultaneous deliveries is unknown, which can make
 * some predictions wrong.
 */
const MIN_MATCHES = 0.9;
/**
 * The minimum number of distinct read results that a rule must predict to rule
 * out a coincidence.
 */
const MIN_RESULTS = 3;
/** The number of messages that are searched for candidate fields. */
const SAMPLE_SIZE = 50;

/**
 * Explains a wrong read by finding a merge rule that predicts its result and
 * the results of most other reads.
 */
export function explainByMerge(wrong: WrongRead): Explanation | undefined {
  const { run, node, end } = wrong;
  const journal = JournalView.of(run);
  const request = journal.clientRequest(wrong.read);
  if (!journal.isComplete || request === undefined) return undefined;
  const [best, ...others] = hypotheses(journal, node)
    .filter((merge) =>
      replay(run, node, merge, end).reads.get(request) === wrong.result
    )
    .map((merge) => ({ merge, share: predictedShare(run, merge) }))
    .sort((a, b) => b.share - a.share);
  if (best === undefined || best.share < MIN_MATCHES) return undefined;
  const { merge } = best;
  const isTied = others.some((other) =>
    other.share === best.share && other.merge.rule !== merge.rule
  );
  if (isTied) return undefined;
  return merge.rule === "sum"
    ? countedAgain(wrong, merge, request)
    : overwritten(wrong, merge);
}

function hypotheses(journal: JournalView, node: string): Merge[] {
  const fields = new Map<string, boolean>();
  const messages = journal.sentTo(node).filter(({ from }) => !isClient(from));
  for (const { payload } of messages.slice(-SAMPLE_SIZE)) {
    for (const [field, value] of Object.entries(payload)) {
      if (countsIn(value).length > 0) fields.set(field, !isCount(value));
    }
  }
  return [...fields].flatMap(([field, isPerNode]) =>
    (["max", "replace", "sum"] as const)
      .map((rule) => ({ rule, field, isPerNode }))
  );
}

/**
 * Returns the counts in a field as `[node, count]` pairs. If the field is a
 * single number, the node name is empty.
 */
function countsIn(value: unknown): [string, number][] {
  if (isCount(value)) return [["", value]];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).filter(([, count]) => isCount(count));
}

function replay(
  run: RunDocument,
  node: string,
  { rule, field, isPerNode }: Merge,
  end: number,
): Replay {
  const journal = JournalView.of(run);
  const deliveries = journal.sentTo(node)
    .filter(({ isDelivered }) => isDelivered)
    .flatMap((message) =>
      [message.ended, ...journal.duplicatesOf(message)]
        .map((at) => ({ at, message }))
    )
    .filter(({ at }) => at <= end)
    .sort((a, b) => a.at - b.at);
  const ownName = isPerNode ? node : "";
  const counts = new Map<string, number>();
  const reads = new Map<Message, number>();
  const merged: Message[] = [];
  let add: Message | undefined;
  let loss: Replay["loss"];
  for (const { message } of deliveries) {
    const { from, type, body } = message;
    const own = counts.get(ownName) ?? 0;
    if (!isClient(from)) {
      const received = countsIn(body[field]);
      if (received.length > 0) merged.push(message);
      for (const [name, count] of received) {
        counts.set(name, RULES[rule](counts.get(name) ?? 0, count));
      }
      // If nodes keep a single total, treat it as replaced even if the peer's
      // total is the same number. A peer that did not know of this node's add
      // must have reached that number through other adds, so the merge still
      // loses an add.
      const isReplaced = isPerNode
        ? (counts.get(ownName) ?? 0) !== own
        : counts.get(ownName) === body[field];
      if (isReplaced && add && !loss) {
        const isLost = isPerNode || !mayKnowOf(journal, message, add);
        if (isLost) loss = { add, message };
      }
      if (isReplaced) add = undefined;
    } else if (type === "read") {
      reads.set(message, counts.values().reduce((a, b) => a + b, 0));
    } else if (type === "add" && isCount(body.delta) && body.delta !== 0) {
      counts.set(ownName, own + body.delta);
      add = message;
    }
  }
  return { reads, merged, loss };
}

/**
 * Returns whether the sender of a message could have learned of an add before
 * sending it.
 */
function mayKnowOf(
  journal: JournalView,
  message: Message,
  add: Message,
): boolean {
  return sentDuring(journal.sentBy(add.to), add.ended, message.sent)
    .some(({ to, isDelivered, ended }) =>
      !isClient(to) && isDelivered && ended <= message.sent
    );
}

/**
 * Returns the fraction of all reads whose results a hypothesis predicts
 * correctly.
 */
function predictedShare(run: RunDocument, merge: Merge): number {
  const journal = JournalView.of(run);
  const reads = run.nodes
    .flatMap((node) => [...replay(run, node, merge, Infinity).reads]);
  const matches = reads.filter(([request, predicted]) =>
    journal.repliesTo(request).at(0)?.body.value === predicted
  );
  const results = new Set(matches.map(([, predicted]) => predicted));
  return results.size < MIN_RESULTS ? 0 : matches.length / reads.length;
}

/**
 * Explains a read that is missing adds because a merge discarded them, either
 * by taking the maximum or by overwriting a count.
 */
function overwritten(wrong: WrongRead, merge: Merge): Explanation | undefined {
  const { run, node, end, read } = wrong;
  const { rule, field, isPerNode } = merge;
  const loss = [node, ...run.nodes].values()
    .map((candidate) => replay(run, candidate, merge, end).loss)
    .find((candidate) => candidate !== undefined);
  if (loss === undefined) return undefined;
  const { add, message } = loss;
  const texts = {
    max: isPerNode
      ? `merge each entry of \`${field}\` with max, which undoes negative adds. Count increments and decrements separately`
      : `keep a single total and merge a peer's \`${field}\` with max, which discards concurrent adds at different nodes. Keep one count per node and return their sum`,
    replace: isPerNode
      ? `overwrite their counts with a peer's \`${field}\`, even if the counts in that field are older. Keep the newer count for each node`
      : `overwrite their total with a peer's \`${field}\`, which discards concurrent adds at different nodes. Keep one count per node and return their sum`,
  };
  const behavior = rule === "max" ? texts.max : texts.replace;
  const amount = token(add.body.delta);
  return {
    cause: {
      type: `merged-by-${rule}`,
      text:
        say`The nodes ${behavior}. Replaying ${node}'s messages with this mistake gives exactly ${
          token(wrong.result)
        }.`,
      facts: [outcomeFact(read), deliveredFact(add), deliveredFact(message)],
    },
    steps: [
      deliveredStep(add, say`${add.to} received an add of ${amount}.`),
      deliveredStep(
        message,
        say`${message.to} received \`${message.type}\` from ${message.from}, with ${
          JSON.stringify(message.body[field])
        } in \`${field}\`.`,
      ),
    ],
  };
}

/**
 * Explains a read by a node that summed every number it received and therefore
 * counted some adds more than once.
 */
function countedAgain(
  wrong: WrongRead,
  merge: Merge,
  request: Message,
): Explanation | undefined {
  const { run, node, adds, result, read } = wrong;
  const { field } = merge;
  const { merged } = replay(run, node, merge, request.ended);
  const received = merged.flatMap(({ body }) => countsIn(body[field]))
    .reduce((sum, [, count]) => sum + count, 0);
  const remote = total(adds.filter((add) => add.node !== node));
  const isTooMuch = Math.abs(received) > Math.abs(remote) ||
    run.workload === "pn-counter";
  if (!isTooMuch || !wrong.isFixedBy(remote - received)) return undefined;
  const journal = JournalView.of(run);
  const resend = findResend(wrong, merged, field);
  const isDuplicated = new Set(merged).size < merged.length;
  const isAmount = (message: Message): boolean =>
    adds.some(({ value }) => value === message.body[field]);
  const areIncrements = merged.every(isAmount);
  // Other analyses explain increments that the network dropped or duplicated.
  if (areIncrements && !resend && (isDuplicated || received < remote)) {
    return undefined;
  }
  const sum = say`${node} adds the \`${field}\` of every message to its count`;
  const figures = say`Its result is exactly its own adds (${
    result - received
  }) plus all the numbers that it received (${received}), but the other nodes' adds total ${remote}.`;
  const facts = [outcomeFact(read), ...[...new Set(merged)].map(deliveredFact)];
  if (resend === undefined) {
    const advice = areIncrements
      ? "Give each add an ID and apply it once."
      : "If that field is a running total, keep only the latest total from each node instead of summing the totals.";
    const text = say`${sum}. ${figures} ${advice}`;
    return { cause: { type: "merged-by-sum", text, facts }, steps: [] };
  }
  const [first, second] = resend;
  const dropped = journal.repliesTo(first).filter(({ isDropped }) => isDropped);
  const receipt = say`${node} received \`${first.type}\` with ${
    token(first.body[field])
  } from ${first.from}`;
  const when = dropped.length > 0
    ? " after its acknowledgment was dropped"
    : "";
  return {
    cause: {
      type: "resend-counted",
      text:
        say`${sum}, even if the message is a resend${when}. ${figures} Give each add an ID and apply it once.`,
      facts: [...facts, ...dropped.map(droppedFact)],
    },
    steps: [
      deliveredStep(first, say`${receipt}.`),
      ...dropped.map((reply) =>
        droppedStep(reply, say`The reply to ${first.from} was dropped.`)
      ),
      deliveredStep(second, say`${receipt} again.`),
    ],
  };
}

/**
 * Finds a request that was resent before its acknowledgment arrived, and
 * returns both copies. Two identical requests are treated as copies only if the
 * sender was handling exactly one add of that amount at the time.
 */
function findResend(
  { run, adds }: WrongRead,
  merged: readonly Message[],
  field: string,
): readonly [Message, Message] | undefined {
  const journal = JournalView.of(run);
  const latest = new Map<string, Message>();
  for (const second of merged) {
    const { from, payload, body, sent } = second;
    const content = `${from} ${JSON.stringify(payload)}`;
    const first = latest.get(content);
    latest.set(content, second);
    if (!first || first.sent >= sent || body[field] === 0) continue;
    const replies = journal.repliesTo(first);
    const isUnacknowledged = replies.length > 0 &&
      replies.every(({ isDelivered, ended }) => !isDelivered || ended > sent);
    const sources = adds.filter(({ node, value, start, end = Infinity }) =>
      node === from && value === body[field] && start <= sent &&
      first.sent <= end
    );
    if (
      isUnacknowledged && sources.length === 1 && sources[0].start <= first.sent
    ) {
      return [first, second];
    }
  }
  return undefined;
}
