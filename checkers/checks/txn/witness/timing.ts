/**
 * Indexes the timing of transactions for the search for a witness.
 *
 * @module
 */
import { IntList } from "../../dependencies/graph.ts";
import { Status } from "../../../findings/anomalies.ts";
import { type Transactions } from "../transactions.ts";
import { NONE } from "./constraints.ts";

/** When each transaction ran, as positions in the list of events. */
export interface Timing {
  readonly invoked: Int32Array;
  /**
   * The completion of each transaction. An indeterminate transaction may take
   * effect at any later time, so its completion lies after all events.
   */
  readonly completed: Int32Array;
  /** The committed transactions in the order of their completion. */
  readonly committed: Int32Array;
}

export function timingOf({ count, events, status }: Transactions): Timing {
  const invoked = new Int32Array(count);
  const completed = new Int32Array(count).fill(events.length);
  const committed = new IntList(count);
  for (let i = 0; i < events.length; i++) {
    const event = events[i];
    if (event >= 0) invoked[event] = i;
    else if (status[~event] === Status.ok) {
      completed[~event] = i;
      committed.push(~event);
    }
  }
  return { invoked, completed, committed: committed.view() };
}

/**
 * Returns, for each transaction, the previous committed transaction of the same
 * client, or {@linkcode NONE}.
 */
export function sessionPredecessors(
  { count, ops, status }: Transactions,
): Int32Array {
  const predecessors = new Int32Array(count);
  const latest = new Map<unknown, number>();
  for (let t = 0; t < count; t++) {
    predecessors[t] = latest.get(ops[t].process) ?? NONE;
    if (status[t] === Status.ok) latest.set(ops[t].process, t);
  }
  return predecessors;
}
