/**
 * The definitions of transactional anomalies.
 *
 * @module
 */
import { anomalyName } from "../../findings/finding_kinds.ts";

/** The definition of each anomaly, from the most severe to the least. */
const definitions: Readonly<Record<string, string>> = {
  "duplicate-elements": "a list contains the same element more than once",
  "garbage-read": "a transaction read a value that no transaction wrote",
  "reordered-appends": "a list does not contain a transaction's appends in " +
    "the order in which they were made",
  "incompatible-order": "two reads of a list disagree, because neither is a " +
    "prefix of the other",
  "cyclic-versions": "several versions of a key overwrote each other in a " +
    "cycle, so none of them can be the first",
  "G0": "the order of the transactions' writes forms a cycle",
  "G1a": "a transaction read a write of a failed transaction",
  "dirty-update": "a committed transaction built on a write of a failed " +
    "transaction",
  "G1b": "a transaction read an intermediate value, which the writing " +
    "transaction later overwrote",
  "future-read":
    "a transaction read one of its own writes before performing that write",
  "G1c": "information flowed between transactions in a cycle",
  "internal": "a read contradicts an earlier read or write of the same " +
    "transaction",
  "missed-own-write": "a transaction did not see its own write",
  "fractured-read": "a transaction saw only some of the writes that it had " +
    "to see together",
  "observed-transaction-vanishes": "a transaction saw a write of another " +
    "transaction, and a later read missed one of the other transaction's writes",
  "causality-violation": "a transaction saw an effect without its cause",
  "missing-your-writes": "a client did not see its own earlier write",
  "non-monotonic-reads": "a client no longer saw a write that it had seen",
  "session-order-violation": "clients wrote and read the versions of a key " +
    "in contradictory orders",
  "realtime-order-violation": "the operations on a key have no order that " +
    "respects real time",
  "program-order-violation": "the individual reads and writes have no order " +
    "that respects each client's order",
  "lost-update": "several transactions read the same version of a key and " +
    "then updated it, so none of them saw the others' updates",
  "overwritten-update": "a transaction read a key, missed another " +
    "transaction's update of it, and then updated the key itself",
  "G-single-item": "a dependency cycle in which exactly one transaction " +
    "missed a write of the next one",
  "G-nonadjacent-item": "a dependency cycle in which several nonadjacent " +
    "transactions each missed a write of the next one",
  "G2-item": "a dependency cycle in which several transactions missed a " +
    "write of the next one",
};

/**
 * Removes the `-process`, `-realtime` or `-key-realtime` suffix from an anomaly
 * type.
 */
const baseOf = (type: string): string =>
  type.replace(/-(process|(key-)?realtime)$/, "");

/** Returns a rank that is lower for more severe anomalies. */
export function severityOf(type: string): number {
  return Object.keys(definitions).indexOf(baseOf(type));
}

/** Returns the definition of an anomaly, in lowercase and without a period. */
export function definitionOf(type: string): string {
  const meaning = anomalyName(type)?.meaning;
  const definition = definitions[baseOf(type)] ??
    (meaning ? meaning[0].toLowerCase() + meaning.slice(1, -1) : type);
  if (type.endsWith("-key-realtime")) {
    return `${definition}, given the real-time order of transactions that ` +
      "share a key";
  }
  if (type.endsWith("-realtime")) {
    return `${definition}, given the real-time order of the transactions`;
  }
  if (type.endsWith("-process")) {
    return `${definition}, given the order of each client's transactions`;
  }
  return definition;
}
