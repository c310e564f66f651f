/**
 * Recognizes mistakes in a poll handler. It compares each poll's requested
 * offset and returned messages with the offsets in the send acknowledgments.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  nameOf,
  say,
} from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { operationsOf, outcomeFact } from "../steps.ts";
import { type Entry, logsOf, type Poll, pollsOf } from "./polls.ts";

/** The minimum number of wrong polls needed to rule out a coincidence. */
const MIN_SAMPLES = 3;

/** Anomalies about a message that polls did not return. */
const MISSING_TYPES: ReadonlySet<string> = new Set([
  "lost-write",
  "unseen",
  "unseen-at-node",
]);

/** The anomalies that a bug in the poll handler cannot explain. */
const UNRELATED_TYPES: ReadonlySet<string> = new Set([
  "G1a",
  "lost-commit",
  "nonmonotonic-commit",
  "nonmonotonic-send",
]);

/** A rule that describes how a faulty handler answers polls. */
interface Mistake {
  readonly type: string;
  readonly text: string;
  /** Returns whether a poll with at least one message follows the rule. */
  readonly fits: (poll: Poll) => boolean;
}

const START_ADVICE =
  "A poll must start at the first message whose offset is at least the requested one.";

/** The mistakes, with the more specific ones first. */
const MISTAKES: readonly Mistake[] = [
  {
    type: "poll-renumbers",
    text:
      "Polls return the right messages but number them from 0 in each reply. Each message must keep the offset that its send returned.",
    fits: (poll) =>
      poll.records.every(([offset, message], i) =>
        offset === i && message === dueEntries(poll)[i]?.message
      ),
  },
  {
    type: "poll-swaps-pairs",
    text:
      "Polls return pairs of [message, offset]. Each pair must be [offset, message].",
    fits: ({ records, log }) =>
      records.every(([first, second]) =>
        log.some(({ offset, message }) =>
          offset === second && message === first
        )
      ),
  },
  {
    type: "poll-ignores-offset",
    text:
      `Polls ignore the requested offset and start at the beginning of the log. ${START_ADVICE}`,
    fits: (poll) => startsWith(poll, poll.log[0]),
  },
  {
    type: "poll-starts-late",
    text:
      `Polls are off by one: they skip the message at the requested offset. ${START_ADVICE}`,
    fits: (poll) =>
      startsWith(poll, poll.log.find(({ offset }) => offset > poll.requested)),
  },
  {
    type: "poll-uses-position",
    text:
      `Polls treat the requested offset as an index into the key's list of messages, but the offsets that sends return are not those indices. ${START_ADVICE}`,
    fits: (poll) => startsWith(poll, poll.log[poll.requested]),
  },
  {
    type: "poll-returns-newest",
    text:
      `Polls omit older messages and return only the newest ones. ${START_ADVICE}`,
    fits: (poll) => startsCorrectly(poll) || returnsNewest(poll),
  },
];

/** Returns the mistake of the poll handler that explains a finding. */
export function pollMistake(
  run: RunDocument,
  finding: Finding,
): Cause | undefined {
  if (UNRELATED_TYPES.has(finding.type)) return undefined;
  const polls = pollsOf(run);
  const answered = polls.filter(({ records }) => records.length > 0);
  const wrong = answered.filter((poll) => !startsCorrectly(poll));
  const operations = new Set(operationsOf(run, finding));
  const example = wrong.find(({ operation, key }) =>
    key === `${finding.key}` && operations.has(operation)
  );
  const mistake = example !== undefined && wrong.length >= MIN_SAMPLES
    ? MISTAKES.find(({ fits }) => answered.every(fits))
    : undefined;
  if (example !== undefined && mistake !== undefined) {
    const { type, text } = mistake;
    return { type, text: [text], facts: example.facts };
  }
  if (example !== undefined) return otherKey(run, example);
  return MISSING_TYPES.has(finding.type)
    ? pollsStop(run, finding, polls)
    : undefined;
}

/** Returns the acknowledged sends at or after the requested offset. */
function dueEntries({ log, requested }: Poll): Entry[] {
  return log.filter(({ offset }) => offset >= requested);
}

function startsWith({ records }: Poll, entry: Entry | undefined): boolean {
  const [[offset, message]] = records;
  return offset === entry?.offset && message === entry.message;
}

function startsCorrectly(poll: Poll): boolean {
  return startsWith(poll, dueEntries(poll).at(0));
}

/**
 * Returns whether a poll skipped older messages and returned the newest ones,
 * in a log whose sends were all handled by the polled node.
 */
function returnsNewest(poll: Poll): boolean {
  const { records, log, operation: { node, start } } = poll;
  const [last] = records[records.length - 1];
  return dueEntries(poll).slice(1).some((entry) => startsWith(poll, entry)) &&
    log.every(({ offset, operation }) =>
      operation.node === node &&
      (offset <= last || (operation.end ?? 0) >= start)
    );
}

/** Detects a poll that returned a record from the log of another key. */
function otherKey(run: RunDocument, poll: Poll): Cause | undefined {
  const entries = [...logsOf(run).values()].flat();
  const byOffset = new Map(entries.map((entry) => [entry.offset, entry]));
  // An offset identifies a send only if no two keys use the same offset.
  if (byOffset.size < entries.length) return undefined;
  for (const [offset, message] of poll.records) {
    const entry = byOffset.get(offset);
    if (entry === undefined || entry.message !== message) continue;
    if (`${entry.key}` === poll.key) continue;
    return {
      type: "poll-mixes-keys",
      text: say`A poll of ${
        nameOf(poll.key)
      } returned the message at offset ${`${offset}`}, which was sent to ${
        nameOf(entry.key)
      }. Keep a separate log for each key.`,
      facts: [...poll.facts, outcomeFact(entry.operation)],
    };
  }
  return undefined;
}

/**
 * Detects that polls never return any messages, or never return messages beyond
 * a fixed offset.
 */
function pollsStop(
  run: RunDocument,
  finding: Finding,
  polls: readonly Poll[],
): Cause | undefined {
  const successful = run.operations
    .filter(({ f, type }) => f === "poll" && type === "ok");
  const known = new Set(polls.map(({ operation }) => operation));
  const hasUnknownRecords = successful.some((operation) =>
    !known.has(operation) && hasRecords(operation.result)
  );
  if (hasUnknownRecords) return undefined;
  const highest = polls.flatMap(({ records }) => records)
    .reduce((maximum, [offset]) => Math.max(maximum, offset), -Infinity);
  // Find empty polls that should have returned a message that the same node had
  // already acknowledged.
  const empty = polls.filter((poll) =>
    poll.records.length === 0 &&
    dueEntries(poll).some(({ offset, operation: { node, end = Infinity } }) =>
      offset > Math.max(highest, poll.requested) &&
      node === poll.operation.node && end < poll.operation.start
    )
  );
  const example = empty.findLast(({ key }) => key === `${finding.key}`);
  if (example === undefined || empty.length < MIN_SAMPLES) return undefined;
  if (run.faults.length > 0) return undefined;
  if (highest === -Infinity) {
    return {
      type: "polls-empty",
      text:
        say`Every successful poll was empty, even on the node that had acknowledged the messages. Check that send stores the message, and that poll looks it up under the same key. Note that keys are strings.`,
      facts: example.facts,
    };
  }
  const isBeyond = example.log.some(({ offset, message }) =>
    offset > highest && message === finding.subject?.value
  );
  if (!isBeyond) return undefined;
  return {
    type: "polls-stop",
    text:
      say`No poll of any key returned an offset above ${`${highest}`}: a poll of ${
        nameOf(example.key)
      } from offset ${`${example.requested}`} was empty although later messages had been acknowledged. If you limit the number of messages per poll, count from the requested offset, not from the start of the log.`,
    facts: example.facts,
  };
}

/**
 * Returns whether a result such as `[["poll", {key: records}]]` has a record.
 */
function hasRecords(result: unknown): boolean {
  if (!Array.isArray(result)) return true;
  return result.some((step) => Object.values(step[1] ?? {}).flat().length > 0);
}
