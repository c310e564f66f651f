/**
 * What people call the anomalies that checkers find, and what each means.
 *
 * @module
 */

/** An anomaly for someone who never read a paper about it. */
export interface EverydayName {
  /** Such as `write skew`. */
  readonly name: string;
  /** What it means: a sentence. */
  readonly meaning: string;
  /**
   * Headlines, of which the first is used whose `{value}`, `{other}`, `{key}`
   * and `{who}` are known: what it is about, a second such value, its key, and
   * whose operation shows it.
   */
  readonly headlines: readonly string[];
}

const entry = (
  name: string,
  meaning: string,
  ...headlines: readonly string[]
): EverydayName => ({ name, meaning, headlines });

const staleRead = entry(
  "stale read",
  "A read missed what had been there before it began.",
  "A read missed {value}, which was already there",
  "A read missed a write that was over before",
);
const dirtyRead = entry(
  "dirty read",
  "A read returned a value whose write had failed.",
  "A read returned {value}, whose write had failed",
);
const fromNowhere = entry(
  "value from nowhere",
  "A read returned a value that nobody had written.",
  "A read returned {value}, which nobody had written",
);
const effectWithoutCause = entry(
  "effect without its cause",
  "A read showed a write, but not an earlier one that this one built on.",
  "{other} was seen without {value}, which came first",
  "A read showed an effect without its cause",
);
const longFork = entry(
  "long fork",
  "Two reads saw two writes in opposite orders.",
  "Two reads saw two writes in opposite orders",
);
const backwards = entry(
  "going backwards",
  "A later read showed an older state than an earlier one.",
  "Reads went back from {value} to {other}",
  "A later read showed less than an earlier one",
);
const missedOwn = entry(
  "missed own write",
  "A client did not see what it had written itself.",
  "A client missed its own write of {value}",
  "A client missed its own write",
);
const undecided = entry(
  "undecided",
  "Nothing wrong was found, but that does not prove that all is right.",
  "Undecided: it may be right or wrong",
);

/** By the type of an anomaly, which stands in results. */
export const everydayNames = {
  // Reads and writes, of sets, queues and single values.
  "lost": entry(
    "lost value",
    "It was acknowledged, and later reads lacked it.",
    "{value} was acknowledged, then lost",
  ),
  "stale": staleRead,
  "stale-within-ms": staleRead,
  "stale-added-again": staleRead,
  "missing": entry(
    "gap at the end",
    "A node's last read missed what had been known long before.",
    "A node's last read missed {value}",
  ),
  "duplicated": entry(
    "duplicate",
    "The same thing came out more often than it went in.",
    "{value} came out more than once",
  ),
  "phantom": fromNowhere,
  "unexpected": fromNowhere,
  "aborted": dirtyRead,
  "causal-reverse": effectWithoutCause,
  "long-fork": longFork,
  "session": entry(
    "broken session",
    "A client did not see what it had written or read itself.",
    "A client missed what it had seen or written",
  ),
  "nonlinearizable": entry(
    "impossible answer",
    "No order of the operations explains all that was answered.",
    "No order of the operations explains the answers",
  ),
  "refused": entry(
    "wrong refusal",
    "A compare-and-set was refused though its value was there.",
    "A change was refused without reason",
  ),
  "forgotten": entry(
    "forgotten write",
    "A read found nothing where a write had been acknowledged.",
    "A read found nothing where something was written",
  ),
  "undecided": undecided,
  "unconfirmed-initial-value": entry(
    "unconfirmed initial value",
    "The history is valid only with an initial value that was not stated.",
    "The history needs an initial value",
  ),
  "unjudged-operation": entry(
    "unjudged operation",
    "The model cannot judge an operation that completed.",
    "A completed operation could not be judged",
  ),
  "nothing-succeeded": entry(
    "nothing succeeded",
    "No operation succeeded, so the history proves nothing.",
    "No operation succeeded",
  ),
  "ambiguous-input": entry(
    "ambiguous input",
    "The file can be read in two ways, and only one of them is valid.",
    "The verdict depends on how the file is read",
  ),
  "old-version": entry(
    "old version",
    "An operation was told an older version than one before it.",
    "A version went backwards",
  ),
  "ambiguous-version": entry(
    "ambiguous version",
    "One version number stands for two values or two writes.",
    "One version stands for two things",
  ),
  "wrong-read": entry(
    "wrong read",
    "A client did not read what it had written last.",
    "{who} read {value}, not what was written last",
  ),
  "wrong-write": entry(
    "wrong write",
    "A client wrote something else than the test asks for.",
    "{who} wrote {value} out of turn",
  ),
  "wrong-link": entry(
    "broken chain",
    "An operation does not follow the one before it.",
    "An operation follows one that did not come before",
  ),
  "trailing-nil": entry(
    "effect without its cause",
    "A read showed a write, but not one that its client had made before.",
    "{value} was seen without what was written before",
  ),
  "types-differ": entry(
    "changed types",
    "A value was read as another type than it was written as.",
    "Values changed their type",
  ),
  // Sums.
  "wrong": entry(
    "wrong answer",
    "An answer is not what was asked for.",
    "{who} got a wrong answer",
  ),
  "out-of-bounds": entry(
    "impossible sum",
    "A read showed a sum that no adds explain.",
    "The counter was {value}, which no adds explain",
  ),
  "no-order": entry(
    "contradicting reads",
    "Each read is possible by itself, but not all of them together.",
    "The counter's reads contradict each other",
  ),
  "non-monotonic": backwards,
  "wrong-total": entry(
    "wrong total",
    "A read of all accounts showed more or less money than there is.",
    "The accounts' total was wrong",
  ),
  "negative-value": entry(
    "overdraft",
    "An account went below zero.",
    "An account went below zero",
  ),
  "nil-balance": entry(
    "missing balance",
    "A read showed an account without a balance.",
    "An account had no balance",
  ),
  "unexpected-key": entry(
    "unknown account",
    "A read showed an account that there is not.",
    "A read showed an unknown account",
  ),
  // Nodes.
  "divergence": entry(
    "disagreement",
    "Nodes that could talk to each other did not agree in the end.",
    "In the end, nodes disagree",
  ),
  "too-few-final-reads": undecided,
  "nothing-stored": entry(
    "nothing stored",
    "No read ever found anything that was written.",
    "No read ever found anything",
  ),
  "never-ok": entry(
    "no success",
    "Requests of a kind never succeeded, so nothing is known of them.",
    "No request succeeded",
  ),
  "unavailable": entry(
    "too few answers",
    "Fewer requests succeeded than were asked for.",
    "Too few requests succeeded",
  ),
  "stuck": entry(
    "no recovery",
    "After the last fault a node never served its clients again.",
    "A node never recovered",
  ),
  "late-recovery": entry(
    "late recovery",
    "After the last fault a node took too long to serve its clients again.",
    "A node recovered too late",
  ),
  // Transactions.
  "duplicate-elements": entry(
    "duplicate",
    "A list showed a value twice that was appended once.",
    "{value} stood twice in a list",
  ),
  "garbage-read": fromNowhere,
  "reordered-appends": entry(
    "reordered writes",
    "A list showed a transaction's values in another order than it appended.",
    "A transaction's values came out in another order",
  ),
  "incompatible-order": entry(
    "contradicting orders",
    "Two reads showed the same values in different orders.",
    "Two reads showed {key} in different orders",
  ),
  "cyclic-versions": entry(
    "contradicting versions",
    "Each value of a key replaced another one of them: none was first.",
    "The values of {key} have no possible order",
  ),
  "G0": entry(
    "dirty write",
    "Transactions overwrote each other's writes, so neither came first.",
    "Transactions overwrote each other's writes",
  ),
  "G1a": dirtyRead,
  "dirty-update": entry(
    "dirty update",
    "A transaction built on a value whose write had failed.",
    "A transaction built on a failed write",
  ),
  "G1b": entry(
    "intermediate read",
    "A transaction saw a value that its writer replaced before it was done.",
    "A read returned {value}, an unfinished state",
  ),
  "future-read": entry(
    "read from the future",
    "A transaction read what it wrote only later.",
    "A transaction read {value} before it wrote it",
  ),
  "G1c": entry(
    "circular reads",
    "Transactions saw each other's writes, so neither came first.",
    "Transactions saw each other's writes",
  ),
  "internal": entry(
    "non-repeatable read",
    "A transaction read something else than it had just read or written.",
    "{who} found {key} changed within one transaction",
  ),
  "missed-own-write": missedOwn,
  "fractured-read": entry(
    "half-seen transaction",
    "A transaction saw a part of another one, and missed the rest.",
    "A transaction saw only half of another",
  ),
  "observed-transaction-vanishes": entry(
    "vanishing transaction",
    "A transaction saw a part of another one, and then missed the rest.",
    "A transaction saw another one vanish",
  ),
  "causality-violation": effectWithoutCause,
  "missing-your-writes": missedOwn,
  "non-monotonic-reads": entry(
    "going backwards",
    "A client did not see any more what it had seen before.",
    "{who} did not see {value} any more",
  ),
  "session-order-violation": entry(
    "broken session",
    "A key's values came in another order than clients wrote or read them.",
    "Clients saw {key} change in an impossible order",
  ),
  "realtime-order-violation": entry(
    "impossible order",
    "What was done to a key fits in no order that keeps its real time.",
    "A key's answers contradict each other",
  ),
  "program-order-violation": entry(
    "impossible order",
    "The reads and writes fit in no order that keeps that of each client.",
    "Clients' reads and writes contradict each other",
  ),
  "lost-update": entry(
    "lost update",
    "Two transactions changed the same old value, so one change is lost.",
    "Two transactions replaced the same value of {key}",
  ),
  "G-single-item": entry(
    "read skew",
    "A transaction saw one write, and missed another that belongs before it.",
    "A transaction saw a state that never was",
  ),
  "G-nonadjacent-item": longFork,
  "G2-item": entry(
    "write skew",
    "Transactions missed each other's writes, as if each had come first.",
    "Transactions missed each other's writes",
  ),
  "G2": entry(
    "write skew by a search",
    "Two transactions each looked for the other's row, and found nothing.",
    "Two inserts succeeded where one was allowed",
  ),
  "empty-transaction-graph": entry(
    "nothing to compare",
    "No transaction saw another one, so nothing can be said of them.",
    "No transaction saw another one",
  ),
  "cycle-search-timeout": undecided,
  // Logs.
  "lost-write": entry(
    "lost message",
    "A message was acknowledged and never delivered, though later ones were.",
    "Message {value} was skipped by everyone",
  ),
  "inconsistent-offsets": entry(
    "two messages in one place",
    "One offset of a log holds different messages.",
    "{value} and {other} stand at the same offset",
  ),
  "duplicate": entry(
    "duplicate",
    "A message was sent once, and stands in its log more than once.",
    "Message {value} stands in its log more than once",
  ),
  "int-poll-skip": entry(
    "skipped messages",
    "A poll left out messages in its midst.",
    "A poll skipped {value}",
  ),
  "poll-skip": entry(
    "skipped messages",
    "A client's polls went past messages without returning them.",
    "{who} never got {value}, but later messages",
  ),
  "start-skip": entry(
    "skipped messages",
    "A client's first poll went past messages where it was to begin.",
    "{who} began after {value}, and so missed it",
  ),
  "int-nonmonotonic-poll": entry(
    "messages out of order",
    "A poll returned messages out of order, or twice.",
    "A poll returned {other} after {value}, out of order",
  ),
  "nonmonotonic-poll": entry(
    "messages again",
    "A client was given messages that it had been past already.",
    "{who} got {other} after {value}, out of order",
  ),
  "int-nonmonotonic-send": entry(
    "messages out of order",
    "Messages of one request stand in the log in another order.",
    "{other} was sent after {value}, but stands before",
  ),
  "nonmonotonic-send": entry(
    "messages out of order",
    "Messages that a client sent one by one stand in another order.",
    "{other} was sent after {value}, but stands before",
  ),
  "int-send-skip": entry(
    "messages apart",
    "Messages of others stand between those of one request.",
    "Others' messages stand between {value} and {other}",
  ),
  "precommitted-read": entry(
    "early read",
    "A transaction was given a message that it had not committed yet.",
    "A transaction polled {value} before committing it",
  ),
  "commit-skip": entry(
    "offset too high",
    "A committed offset is beyond what any client committed.",
    "A committed offset skips messages that nobody processed",
  ),
  "lost-commit": entry(
    "lost commit",
    "A node did not know a committed offset in the end.",
    "The committed offset of {key} was lost",
  ),
  "nonmonotonic-commit": entry(
    "offset going backwards",
    "A node told a lower committed offset than before.",
    "The committed offset of {key} went backwards",
  ),
  "stale-commit": entry(
    "old offset",
    "A committed offset is older than the newest: messages come again.",
    "A committed offset was out of date",
  ),
  "unseen": entry(
    "undelivered messages",
    "Acknowledged messages were never delivered, not even at the end.",
    "Message {value} was acknowledged, but never delivered",
  ),
  "unseen-at-node": entry(
    "incomplete node",
    "In the end, a node did not deliver what others had delivered.",
    "In the end, a node lacks messages of {key}",
  ),
} as const satisfies Readonly<Record<string, EverydayName>>;

/** What an order of time adds to the cycles that need it. */
const timed = {
  "G0": entry(
    "reordered writes",
    "An earlier write replaced a later one.",
    "An earlier write replaced a later one",
  ),
  "G1c": entry(
    "read from the future",
    "A transaction saw a write that began only after it had ended.",
    "A transaction saw what was written only later",
  ),
  "G-single-item": staleRead,
  "G2-item": entry(
    "stale reads",
    "Transactions missed writes that they must have seen by then.",
    "Transactions missed writes that were over before",
  ),
} as const satisfies Readonly<Record<string, EverydayName>>;

const has = <T extends object>(table: T, type: PropertyKey): type is keyof T =>
  Object.hasOwn(table, type);

/**
 * What an anomaly is called, by its type; undefined if no checker gives it.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { everydayName } from "./everyday_names.ts";
 *
 * assert.equal(everydayName("G2-item")?.name, "write skew");
 * assert.equal(everydayName("G-single-item-realtime")?.name, "stale read");
 * ```
 */
export function everydayName(type: string): EverydayName | undefined {
  if (has(everydayNames, type)) return everydayNames[type];
  const base = type.replace(/-(process|(key-)?realtime)$/, "");
  if (has(timed, base)) return timed[base];
  return has(everydayNames, base) ? everydayNames[base] : undefined;
}

/**
 * The everyday name, and the field's if that is another: `write skew (G2-item)`.
 *
 * @param field what the field calls it; empty: nothing else
 */
export function bothNames(type: string, field = type): string {
  const name = everydayName(type)?.name;
  if (name === undefined) return field;
  const isSame = field === "" || name.replaceAll(" ", "-") === field;
  return isSame ? name : `${name} (${field})`;
}
