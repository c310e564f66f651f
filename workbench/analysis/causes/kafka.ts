/**
 * Explains why a Kafka log has gaps, two messages at the same offset, or the
 * same message at two offsets.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  nameOf,
  say,
  token,
} from "@glomers/checkers/findings";
import { ROUNDING, type RunDocument } from "../run/document.ts";
import { operationPositions } from "../run/references.ts";
import {
  mentions,
  neverCommunicated,
  neverDelivered,
  serversOf,
} from "./absence.ts";
import { type Issue, issueOf, requestsDuring } from "./issuer.ts";
import { JournalView, type Message } from "./journal_view.ts";
import { commitMistake } from "./kafka/commits.ts";
import { pollMistake } from "./kafka/poll_mistakes.ts";
import { withRequestedOffset } from "./kafka/polls.ts";
import { type Send, sendOf } from "./kafka/sends.ts";
import { killsOf, wasKilled } from "./kills.ts";
import { distinctNodes, formatNodes } from "./node_lists.ts";
import { repeatedRequest } from "./repeated_requests.ts";
import { faultFact, operationsOf, outcomeFact, sentFact } from "./steps.ts";
import { raceInStore } from "./store_races.ts";
import { isUpdate, storeFacts, StoreLog } from "./store_requests.ts";
import { formatStoredValue } from "./store_steps.ts";
import { explainWrites } from "./writes/explain.ts";
import { type DetectedCause } from "./lesson_link.ts";

/**
 * The anomalies that can occur if nodes do not know of each other's operations.
 */
const DIVERGENCE_TYPES: ReadonlySet<string> = new Set([
  "inconsistent-offsets",
  "lost-write",
  "unseen",
  "unseen-at-node",
  "lost-commit",
  "stale-commit",
  "nonmonotonic-commit",
]);

/** The anomalies that can occur if a node resets a log to an earlier offset. */
const RESET_TYPES: ReadonlySet<string> = new Set([
  "inconsistent-offsets",
  "lost-write",
  "nonmonotonic-send",
]);

/** Adds a cause to a finding about a log, if a cause can be proven. */
export function explainLog(run: RunDocument, finding: Finding): Finding {
  const steps = finding.steps
    .map((step) => withRequestedOffset(run, step, finding.key));
  return withCause(run, { ...finding, steps });
}

function withCause(run: RunDocument, finding: Finding): Finding {
  // These causes take precedence over the checker's, because the journal
  // records the offsets that polls requested, whereas the checker can only
  // infer them.
  const mistake = pollMistake(run, finding) ?? commitMistake(run, finding);
  if (mistake !== undefined) return { ...finding, cause: mistake };
  if (finding.cause !== undefined) return finding;
  const traced = explainWrites(run, finding);
  if (traced.cause !== undefined) return traced;
  const sends = operationsOf(run, finding).flatMap(sendOf);
  const cause = finding.type === "duplicate"
    ? appendedTwice(run, finding, sends)
    : sameOffset(run, finding, sends) ?? logReset(run, finding, sends) ??
      notReplicated(run, finding);
  return cause === undefined ? traced : { ...finding, cause };
}

function carries({ payload }: Message, { key, message }: Send): boolean {
  return mentions(payload, key) && mentions(payload, message);
}

/** Returns the node that assigned the offset of an acknowledged send. */
function assignmentOf(run: RunDocument, send: Send): Issue | undefined {
  if (send.offset === undefined) return undefined;
  const isFor = (request: Message): boolean => carries(request, send);
  return issueOf(run, send.operation, send.offset, isFor);
}

/**
 * Explains why two sends received the same offset: either two nodes assigned it
 * independently, or the sends raced to update a key-value store.
 */
function sameOffset(
  run: RunDocument,
  { type }: Finding,
  sends: readonly Send[],
): Cause | undefined {
  if (type !== "inconsistent-offsets") return undefined;
  const acknowledged = sends.filter(({ offset }) => offset !== undefined);
  const [first, second] = Map.groupBy(
    acknowledged,
    ({ key, offset }) => `${key} ${offset}`,
  ).values().find(({ length }) => length > 1) ?? [];
  if (first?.offset === undefined || second === undefined) return undefined;
  const operations = [first.operation, second.operation] as const;
  return raceInStore(run, operations, first.offset) ??
    assignedAlone(run, first, second);
}

function assignedAlone(
  run: RunDocument,
  first: Send,
  second: Send,
): Cause | undefined {
  const issues = [first, second].flatMap((send) =>
    assignmentOf(run, send) ?? []
  );
  const nodes = distinctNodes(issues.map(({ node }) => node));
  if (nodes.length < 2) return undefined;
  const silence = neverCommunicated(run);
  const absences = silence
    ? [silence]
    : issues.flatMap((issue) =>
      neverDelivered(run, {
        from: serversOf(run),
        to: [issue.node],
        after: issue.start -
          (issue.node === issue.operation.node ? ROUNDING : 0),
        until: issue.end,
      }) ?? []
    );
  if (silence === undefined && absences.length < issues.length) {
    return undefined;
  }
  const assigned = say`${formatNodes(nodes)} each assigned offset ${
    token(first.offset)
  } of ${nameOf(first.key)}`;
  return {
    type: "same-everywhere",
    text: silence === undefined
      ? say`${assigned} without waiting for another node or a store.`
      : say`${assigned}. The nodes never sent any message to each other or to a store.`,
    facts: [...absences, ...issues.flatMap(({ facts }) => facts)],
  };
}

/**
 * Detects that a node restarted and reused an offset for one of the finding's
 * sends.
 */
function logReset(
  run: RunDocument,
  { type }: Finding,
  sends: readonly Send[],
): Cause | undefined {
  if (!RESET_TYPES.has(type)) return undefined;
  const hasKills = run.faults.some(({ kind }) => kind === "kill");
  // If the nodes use a store, the offsets may come from the store, so a restart
  // does not explain their reuse.
  if (!hasKills || run.services.length > 0) return undefined;
  for (const send of sends.slice(0, MAX_SENDS)) {
    const cause = resetBefore(run, send);
    if (cause !== undefined) return cause;
  }
  return undefined;
}

/**
 * The maximum number of a finding's sends that are compared with all earlier
 * sends.
 */
const MAX_SENDS = 10;

function resetBefore(run: RunDocument, send: Send): Cause | undefined {
  const { key, offset = NaN } = send;
  const issue = assignmentOf(run, send);
  const kill = issue && killsOf(run, issue.node, -Infinity, issue.start).at(-1);
  if (issue === undefined || kill === undefined) return undefined;
  const earlier = run.operations.flatMap(sendOf).findLast((other) =>
    other.key === key && other.operation.start < kill.start &&
    (other.offset ?? -Infinity) >= offset &&
    assignmentOf(run, other)?.node === issue.node
  );
  if (earlier === undefined) return undefined;
  return {
    type: "forgotten",
    text: say`${issue.node} ${wasKilled(kill)} and lost its position in ${
      nameOf(key)
    }: it had assigned offset ${token(earlier.offset)} before, and assigned ${
      token(offset)
    } after the restart.`,
    facts: [
      outcomeFact(earlier.operation),
      faultFact(kill, [issue.node]),
      ...issue.facts,
    ],
  };
}

/**
 * Detects that the operations in a finding ran on several nodes that never
 * exchanged data.
 */
function notReplicated(run: RunDocument, finding: Finding): Cause | undefined {
  if (!DIVERGENCE_TYPES.has(finding.type)) return undefined;
  const indices = finding.steps.flatMap(({ operation }) => operation ?? []);
  const operations = operationPositions(run, indices)
    .map((position) => run.operations[position]);
  const nodes = distinctNodes(operations.flatMap(({ node }) => node ?? []));
  const silence = nodes.length > 1 ? neverCommunicated(run) : undefined;
  return silence && {
    type: "no-replication",
    text:
      say`The nodes never sent any message to each other or to a store, so ${
        formatNodes(nodes)
      } knew only of their own operations.`,
    facts: [silence, ...operations.map(outcomeFact)],
  };
}

function appendedTwice(
  run: RunDocument,
  { subject }: Finding,
  sends: readonly Send[],
): DetectedCause | undefined {
  const send = sends.find(({ message }) =>
    subject === undefined || message === subject.value
  );
  if (send === undefined) return undefined;
  const requests = requestsDuring(run, send.operation)
    .filter((request) => carries(request, send));
  const repeat = repeatedRequest(JournalView.of(run), requests);
  if (!repeat?.repliesDiffer) return storedTwice(run, send);
  return {
    type: "done-twice",
    text:
      say`${repeat.description}, and ${repeat.recipient} executed it twice: its two replies differ.`,
    variant: "repeated-request",
    facts: repeat.facts,
  };
}

/**
 * Detects that the node wrote one message to two store keys, each for a
 * different offset.
 */
function storedTwice(run: RunDocument, send: Send): DetectedCause | undefined {
  const updates = StoreLog.of(run).during(send.operation).filter((request) =>
    isUpdate(request) && request.value === send.message &&
    JSON.stringify(request.key).includes(`${send.key}`)
  );
  // Group store keys that differ only in their numbers, because such keys serve
  // the same purpose.
  const byKind = Map.groupBy(
    updates,
    ({ location }) => location.replaceAll(/\d+/g, ""),
  );
  for (const [first, ...others] of byKind.values()) {
    const second = others.find(({ location }) => location !== first.location);
    if (second === undefined) continue;
    const replies = JournalView.of(run).repliesTo(first.request);
    const reason = replies.some(({ type }) => type === "error")
      ? ` The network duplicated the first request, and ${first.store} applied one copy and rejected the other.`
      : "";
    return {
      type: "done-twice",
      text: say`${first.node} stored ${
        token(send.message)
      } in ${first.store} under both ${formatStoredValue(first.key)} and ${
        formatStoredValue(second.key)
      }.${reason}`,
      variant: "two-keys",
      facts: [
        ...storeFacts(first, second),
        ...replies.map((reply) => sentFact(reply)),
      ],
    };
  }
  return undefined;
}
