/**
 * Computes the session order and the real-time order of transactions.
 *
 * @module
 */

import { EdgeList, IntList } from "./graph.ts";
import { type Op } from "../../history/history.ts";
import { Status } from "../../findings/anomalies.ts";

/** The order in which numbered transactions were invoked and completed. */
export interface TransactionTimeline {
  readonly count: number;
  /** The {@linkcode Status} of each transaction. */
  readonly status: Uint8Array;
  /**
   * The events in order: `txn` for an invocation and `~txn` for a completion.
   */
  readonly events: Int32Array;
}

/**
 * Adds an edge from each committed transaction to the next transaction of the
 * same client. The next transaction may have an indeterminate outcome. The edge
 * is still correct, because if that transaction committed, it did so after its
 * predecessor.
 *
 * @param label the label of the new edges
 * @param isVertex 1 for each transaction that committed or may have committed
 */
export function addProcessOrder(
  { count, ops, status }:
    & Pick<TransactionTimeline, "count" | "status">
    & { readonly ops: readonly Pick<Op, "process">[] },
  edges: EdgeList,
  label: number,
  isVertex: Uint8Array,
): void {
  const last = new Map<unknown, number>();
  for (let t = 0; t < count; t++) {
    if (isVertex[t] === 0) continue;
    const before = last.get(ops[t].process);
    if (before !== undefined) edges.push(before, t, label);
    if (status[t] === Status.ok) last.set(ops[t].process, t);
  }
}

/**
 * Adds an edge from each committed transaction to the transactions that were
 * invoked after it completed. Edges that follow by transitivity are omitted, so
 * a transaction has at most one incoming edge per concurrent client.
 *
 * @param label the label of the new edges
 * @param isVertex 1 for each transaction that committed or may have committed
 */
export function addRealtimeOrder(
  { count, events, status }: TransactionTimeline,
  edges: EdgeList,
  label: number,
  isVertex: Uint8Array,
): void {
  // The completed transactions that get an edge to the next invocation.
  let frontier: number[] = [];
  const first = new Int32Array(count);
  const last = new Int32Array(count);
  const isImplied = new Uint8Array(count);
  const sources = new IntList();
  for (const event of events) {
    const t = event < 0 ? ~event : event;
    if (isVertex[t] === 0) continue;
    if (event >= 0) {
      first[t] = sources.length;
      for (const before of frontier) {
        edges.push(before, t, label);
        sources.push(before);
      }
      last[t] = sources.length;
    } else if (status[t] === Status.ok) {
      for (let i = first[t]; i < last[t]; i++) isImplied[sources.at(i)] = 1;
      frontier = frontier.filter((before) => isImplied[before] === 0);
      frontier.push(t);
    }
  }
}

/** Checks whether transaction `a` committed before `b` began. */
export function endsBefore(
  { events, status }: TransactionTimeline,
  a: number,
  b: number,
): boolean {
  return status[a] === Status.ok && events.indexOf(~a) < events.indexOf(b);
}
