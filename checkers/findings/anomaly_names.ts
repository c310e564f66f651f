/**
 * Defines the name, meaning and default headlines of each type of anomaly.
 *
 * @module
 */

/** The description of a type of anomaly. */
export interface AnomalyName {
  /** The usual name in the literature, such as `write skew`. */
  readonly name: string;
  /** The definition, in one sentence. */
  readonly meaning: string;
  /**
   * Headline templates, each of which must be true of every instance. A finding
   * uses the first template whose placeholders can all be filled in. `{value}`
   * and `{other}` are the values involved, `{key}` is their key, and `{who}` is
   * the client of the operation that completed last.
   */
  readonly headlines: readonly string[];
}

const entry = (
  name: string,
  meaning: string,
  ...headlines: readonly string[]
): AnomalyName => ({ name, meaning, headlines });

const staleRead = entry(
  "stale read",
  "A read missed a write that had completed, or had been read, before the read began.",
  "A read missed an earlier write",
);
const abortedRead = entry(
  "aborted read",
  "A read returned a value whose write failed.",
  "A read returned {value}, whose write failed",
  "A read returned a value whose write failed",
);
const unexpectedValue = entry(
  "unexpected value",
  "A read returned a value that no client had written.",
  "A read returned {value}, which no client had written",
  "A read returned a value that no client had written",
);
const missedOwnWrite = entry(
  "read-your-writes violation",
  "A client did not observe its own earlier write.",
  "A client missed its own write",
);
const undecided = entry(
  "undecided",
  "The checker could neither find a violation nor rule one out.",
  "The checker could not reach a verdict",
);

/**
 * The descriptions of the anomalies, keyed by the type name that appears in
 * results.
 */
export const anomalyNames = {
  // Sets, queues and registers.
  "lost": entry(
    "lost value",
    "A value was acknowledged or read, but was missing at the end.",
    "{value} was lost",
  ),
  "stale": staleRead,
  "stale-within-ms": staleRead,
  "stale-added-again": staleRead,
  "missing": entry(
    "incomplete final read",
    "A final read lacks a value that was known before the final reads began.",
    "A final read missed {value}",
  ),
  "duplicated": entry(
    "duplicate",
    "A value was returned more times than the model allows.",
    "{value} was returned more than once",
  ),
  "phantom": unexpectedValue,
  "unexpected": unexpectedValue,
  "aborted": abortedRead,
  "causal-reverse": entry(
    "causal reverse",
    "A read observed a write but missed another that completed before that write began.",
    "A read returned {other} without {value}, which was written first",
    "A read observed a write without an earlier one",
  ),
  "long-fork": entry(
    "long fork",
    "Each of two reads observed a write that the other missed.",
    "Two reads observed two writes in opposite orders",
  ),
  "session": entry(
    "session violation",
    "A read contradicts what the same client had written or read.",
    "A read contradicts the client's own session",
  ),
  "nonlinearizable": entry(
    "linearizability violation",
    "No order of the operations respects real time and explains their results.",
    "The history is not linearizable",
  ),
  "refused": entry(
    "spurious rejection",
    "A compare-and-set was rejected as a mismatch although the expected value was present, or as missing although the key existed.",
    "A compare-and-set was rejected although its precondition was met",
  ),
  "forgotten": entry(
    "lost write",
    "A key was reported as missing after an acknowledged write, whose value was never read again.",
    "A key was reported as missing after it was known to exist",
  ),
  "lost-append": entry(
    "lost append",
    "An acknowledged append was never read, although a later append to the same list was.",
    "An acknowledged append was lost",
  ),
  "vanished-value": entry(
    "vanished value",
    "A key that no operation had written was reported as missing after it was known to have a value.",
    "A key was reported as missing after it was known to have a value",
  ),
  "undecided": undecided,
  "time-limit": undecided,
  "unconfirmed-initial-value": entry(
    "unconfirmed initial value",
    "The history is valid only with an initial value that you did not specify.",
    "The history needs an initial value",
  ),
  "unjudged-operation": entry(
    "unchecked operation",
    "The model cannot check an operation that completed.",
    "A completed operation could not be checked",
  ),
  "nothing-succeeded": entry(
    "nothing succeeded",
    "No operation succeeded, so the history proves nothing.",
    "No operation succeeded",
  ),
  "nothing-read": entry(
    "nothing read",
    "The history has no result that the checker can use.",
    "The history has no result to check",
  ),
  "uncheckable": entry(
    "uncheckable history",
    "The history does not have the form that the checker requires.",
    "The history cannot be checked",
  ),
  "ambiguous-input": entry(
    "ambiguous input",
    "The file has two interpretations, and the history is valid under only one of them.",
    "The verdict depends on how the file is read",
  ),
  "old-version": entry(
    "stale version",
    "An operation returned an older version than an earlier operation.",
    "A version number went backward",
  ),
  "ambiguous-version": entry(
    "ambiguous version",
    "One version number was used for two values or two writes.",
    "One version number was used twice",
  ),
  "wrong-read": entry(
    "wrong read",
    "A read did not return the client's latest write (or the initial value, if there was no write).",
    "{who} read {value}, which was not the register's value",
    "{who} did not read the register's value",
  ),
  "wrong-write": entry(
    "out-of-sequence write",
    "A client did not write the values 1, 2, 3 and so on in order.",
    "{who} wrote {value} out of sequence",
  ),
  "wrong-link": entry(
    "broken causal link",
    "An operation's link field does not match the position of the previous operation.",
    "An operation does not link to the previous one",
  ),
  "trailing-nil": entry(
    "monotonic-writes violation",
    "A read observed a client's write but missed an earlier write by that client.",
    "A read returned {value} without a part that was written before it",
  ),
  "types-differ": entry(
    "changed type",
    "A value was written with one type and read with another.",
    "A value was read with a different type than it was written with",
  ),
  // Echoes, counters and accounts.
  "wrong": entry(
    "wrong result",
    "An operation did not return the result that the workload requires.",
    "{who} did not get the required result",
  ),
  "out-of-bounds": entry(
    "out-of-bounds read",
    "A read of a counter is outside the range that the adds allow.",
    "A read returned {value}, which the adds cannot produce",
  ),
  "no-order": entry(
    "linearizability violation",
    "Every read of a counter is within bounds, but no order of the adds and reads explains them.",
    "No order of the adds explains the counter's reads",
  ),
  "non-monotonic": entry(
    "non-monotonic read",
    "A counter that should change in only one direction changed in the opposite direction.",
    "The counter went back from {value} to {other}",
    "In every order of the operations, a counter decreases",
  ),
  "wrong-total": entry(
    "wrong total",
    "The balances in one read do not add up to the bank's total.",
    "The balances do not add up to the total",
  ),
  "negative-value": entry(
    "negative balance",
    "A read returned a balance below zero.",
    "A read returned a negative balance",
  ),
  "nil-balance": entry(
    "missing balance",
    "A read returned an account without a balance.",
    "An account had no balance",
  ),
  "unexpected-key": entry(
    "unknown account",
    "A read returned an account that is not one of the bank's accounts.",
    "A read returned an unknown account",
  ),
  // Nodes.
  "divergence": entry(
    "divergence",
    "Final reads returned different values.",
    "The final reads disagree",
  ),
  "too-few-final-reads": undecided,
  "malformed-answer": entry(
    "mismatched reply",
    "The reply to a transaction does not have the operations of its request.",
    "A reply does not match its transaction",
  ),
  "nothing-stored": entry(
    "nothing stored",
    "No read returned a value that was written.",
    "No read returned a value that was written",
  ),
  "never-ok": entry(
    "no success",
    "One type of request never succeeded, so it could not be checked.",
    "One type of request never succeeded",
  ),
  "unavailable": entry(
    "low availability",
    "Fewer requests succeeded than the test requires.",
    "Too few requests succeeded",
  ),
  "stuck": entry(
    "no recovery",
    "A node did not serve its clients again after the last fault.",
    "A node never recovered",
  ),
  "late-recovery": entry(
    "late recovery",
    "A node took too long to serve its clients again after the last fault.",
    "A node recovered too late",
  ),
  "unreadable": entry(
    "unreadable data",
    "A read kept failing after the last fault, although no client was writing.",
    "Some data could not be read after recovery",
  ),
  // Transactions.
  "duplicate-elements": entry(
    "duplicate element",
    "A list contains the same element more than once.",
    "{value} appears more than once in a list",
  ),
  "garbage-read": entry(
    "garbage read",
    "A read returned a value that no transaction wrote to that key.",
    "A read returned {value}, which no transaction wrote to that key",
    "A read returned a value that no transaction wrote to that key",
  ),
  "reordered-appends": entry(
    "reordered appends",
    "A list does not contain a transaction's elements in the order in which they were appended.",
    "A transaction's appends were read out of order",
  ),
  "incompatible-order": entry(
    "incompatible order",
    "Two reads of a list disagree, and neither result is a prefix of the other.",
    "Two reads of {key} disagree, and neither is a prefix of the other",
  ),
  "cyclic-versions": entry(
    "cyclic version order",
    "The order in which the values of a key replaced each other has a cycle.",
    "The values of {key} have no possible order",
  ),
  "G0": entry(
    "dirty write",
    "Transactions overwrote each other's writes in a cycle, so no serial order explains the result.",
    "Transactions overwrote each other's writes",
  ),
  "G1a": abortedRead,
  "dirty-update": entry(
    "dirty update",
    "A committed write was applied on top of a failed transaction's write.",
    "A transaction's write was applied on top of a failed write",
  ),
  "G1b": entry(
    "intermediate read",
    "A transaction read a value that another transaction wrote and then overwrote before committing.",
    "A read observed an intermediate state of another transaction",
  ),
  "future-read": entry(
    "future read",
    "A transaction read a value before writing that value itself.",
    "A transaction read {value} before it wrote it",
  ),
  "G1c": entry(
    "circular information flow",
    "Transactions read or overwrote each other's writes in a cycle.",
    "Transactions depend on each other's writes",
  ),
  "internal": entry(
    "internal inconsistency",
    "A read contradicts an earlier read or write in the same transaction.",
    "A read of {key} contradicts an earlier step of the same transaction",
    "A read contradicts an earlier step of the same transaction",
  ),
  "non-repeatable-read": entry(
    "non-repeatable read",
    "A transaction read a key twice before any write of its own to that key, and the results differ.",
    "A transaction read a key twice with different results",
  ),
  "unread-write": entry(
    "lost write",
    "An acknowledged write was never read, and all later reads (at least two) returned the same older value.",
    "An acknowledged write was lost",
  ),
  "missed-own-write": missedOwnWrite,
  "fractured-read": entry(
    "fractured read",
    "A transaction observed some writes of another transaction but missed others.",
    "A transaction observed only some of another transaction's writes",
  ),
  "observed-transaction-vanishes": entry(
    "observed transaction vanishes",
    "A transaction observed one write of another transaction but then missed a second write of that transaction.",
    "A transaction observed another and then missed one of its writes",
  ),
  "causality-violation": entry(
    "causality violation",
    "A transaction missed a write that causally precedes it.",
    "A transaction missed a write that causally precedes it",
  ),
  "missing-your-writes": missedOwnWrite,
  "non-monotonic-reads": entry(
    "non-monotonic read",
    "A client missed a write that it had already observed.",
    "A client missed a write that it had already observed",
  ),
  "session-order-violation": entry(
    "session violation",
    "The order of a key's values contradicts the order in which clients wrote or read them.",
    "Clients observed {key} change in an impossible order",
  ),
  "realtime-order-violation": entry(
    "real-time order violation",
    "No order of the operations on a key respects real time.",
    "The operations on a key cannot be ordered in real time",
  ),
  "program-order-violation": entry(
    "program order violation",
    "No order of the reads and writes preserves the order of each client.",
    "The clients' reads and writes contradict each other",
  ),
  "impossible-write": entry(
    "impossible write",
    "A write found its key absent, present or with a certain value, and no order of the transactions explains that.",
    "No order of the transactions explains what their writes found",
  ),
  "unexplained-null": entry(
    "missing value",
    "Transactions delete keys, and no order of the deletes explains the results of the reads.",
    "No order of the deletes explains the reads",
  ),
  "lost-update": entry(
    "lost update",
    "Transactions read the same version of a key and each wrote to that key.",
    "Transactions updated the same version of {key}",
  ),
  "overwritten-update": entry(
    "lost update",
    "A transaction read a key, missed another transaction's update of it, and then updated the key itself.",
    "A transaction updated {key} without seeing the previous update",
  ),
  "G-single-item": entry(
    "read skew",
    "A transaction depends on another transaction but missed one of its writes, which forms a cycle with one anti-dependency.",
    "A transaction depends on another transaction but missed one of its writes",
  ),
  "G-nonadjacent-item": entry(
    "nonadjacent anti-dependencies",
    "A cycle has several anti-dependencies and no two are adjacent, as in a long fork.",
    "Transactions observed writes in incompatible orders",
  ),
  "G2-item": entry(
    "write skew",
    "Transactions missed each other's writes, which forms a cycle with adjacent anti-dependencies.",
    "Transactions missed each other's writes",
  ),
  "G2": entry(
    "predicate write skew",
    "Transactions each searched for the other's row, found nothing and inserted their own.",
    "Several inserts succeeded where only one is allowed",
  ),
  "reordered-writes": entry(
    "reordered writes",
    "A write took effect before another write that had completed before it began.",
    "Writes took effect in a different order than their transactions ran",
  ),
  "premature-read": entry(
    "future read",
    "A read returned a value whose write began only after that read had ended.",
    "A transaction depends on a later transaction",
  ),
  "dependency-cycle": entry(
    "dependency cycle",
    "Each of several transactions must precede the next, and the last must precede the first.",
    "Transactions depend on each other in a cycle",
  ),
  "visibility-violation": entry(
    "visibility violation",
    "No order of the writes lets each transaction see what the consistency model requires.",
    "A transaction missed a write that it was required to see",
  ),
  "empty-transaction-graph": entry(
    "no dependencies",
    "No dependency between transactions could be inferred, so their order was not checked.",
    "No dependency between transactions could be inferred",
  ),
  "cycle-search-timeout": undecided,
  // Logs.
  "lost-write": entry(
    "lost message",
    "An acknowledged message was never polled, although a later one was.",
    "Message {value} was never polled, although a later one was",
  ),
  "inconsistent-offsets": entry(
    "offset conflict",
    "Different messages have the same offset in one log.",
    "{value} and {other} have the same offset",
  ),
  "duplicate": entry(
    "duplicate",
    "The same message appears at more than one offset of a log.",
    "Message {value} appears at more than one offset",
  ),
  "int-poll-skip": entry(
    "gap within a poll",
    "The messages polled within one operation have a gap.",
    "A poll skipped {value}",
  ),
  "poll-skip": entry(
    "skipped messages",
    "A poll skipped messages instead of continuing where the client's previous poll ended.",
    "{who} skipped {value} between two polls",
  ),
  "start-skip": entry(
    "late first poll",
    "A client's first poll skipped messages at its starting offset.",
    "{who} skipped {value} in its first poll",
  ),
  "int-nonmonotonic-poll": entry(
    "non-monotonic poll",
    "The polls of one operation returned messages out of order, or twice.",
    "A poll returned {other} after {value}, out of order",
  ),
  "nonmonotonic-poll": entry(
    "non-monotonic poll",
    "A poll returned an offset that the client had already reached.",
    "{who} polled {other} after {value}, out of order",
  ),
  "int-nonmonotonic-send": entry(
    "non-monotonic send",
    "The messages of one operation did not receive increasing offsets.",
    "{other} was sent after {value} but did not get a higher offset",
  ),
  "nonmonotonic-send": entry(
    "non-monotonic send",
    "A client's consecutive sends did not receive increasing offsets.",
    "{other} was sent after {value} but did not get a higher offset",
  ),
  "int-send-skip": entry(
    "interleaved sends",
    "Other messages appear between the messages of one operation.",
    "The messages of one operation are not adjacent in the log",
  ),
  "precommitted-read": entry(
    "precommitted read",
    "A transaction polled its own message before committing it.",
    "A transaction polled {value} before committing it",
  ),
  "commit-skip": entry(
    "offset too high",
    "A committed offset is higher than any that a client committed.",
    "A committed offset is higher than any that a client committed",
  ),
  "lost-commit": entry(
    "lost commit",
    "An acknowledged offset commit was missing at the end.",
    "A committed offset of {key} was lost",
  ),
  "nonmonotonic-commit": entry(
    "non-monotonic commit",
    "A node reported a lower committed offset than before.",
    "The committed offset of {key} went backward",
  ),
  "stale-commit": entry(
    "stale offset",
    "A node reported a committed offset that was out of date.",
    "A committed offset was out of date",
  ),
  "unseen": entry(
    "undelivered messages",
    "Some acknowledged messages were never returned by a poll.",
    "Message {value} was acknowledged but never polled",
  ),
  "unseen-at-node": entry(
    "incomplete replica",
    "At the end, a node did not return messages that other nodes had returned.",
    "At the end, a node lacks messages of {key}",
  ),

  // Reported by a node.
  "assertion": entry(
    "failed assertion",
    "A node reported that one of its own invariants was violated.",
    "An assertion failed",
  ),
} as const satisfies Readonly<Record<string, AnomalyName>>;

/**
 * The cycles whose usual names do not apply if they include a process or
 * real-time edge. `cycle_names.ts` names their instances.
 */
const CYCLES: readonly string[] = ["G0", "G1c", "G-single-item", "G2-item"];

const has = <T extends object>(table: T, type: PropertyKey): type is keyof T =>
  Object.hasOwn(table, type);

/**
 * Returns the description of a type of anomaly, or undefined for an unknown
 * type.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { anomalyName } from "./anomaly_names.ts";
 *
 * assert.equal(anomalyName("G2-item")?.name, "write skew");
 * assert.equal(anomalyName("G2-item-realtime")?.name, "dependency cycle");
 * ```
 */
export function anomalyName(type: string): AnomalyName | undefined {
  if (has(anomalyNames, type)) return anomalyNames[type];
  const base = type.replace(/-(process|(key-)?realtime)$/, "");
  if (CYCLES.includes(base)) return anomalyNames["dependency-cycle"];
  return has(anomalyNames, base) ? anomalyNames[base] : undefined;
}

/**
 * Returns the name of an anomaly, followed by its type in results if the two
 * differ: `write skew (G2-item)`.
 *
 * @param resultType the type to append, or an empty string for none
 */
export function formatAnomalyName(type: string, resultType = type): string {
  const name = anomalyName(type)?.name;
  if (name === undefined) return resultType;
  const isSame = resultType === "" || name.replaceAll(" ", "-") === resultType;
  return isSame ? name : `${name} (${resultType})`;
}
