/**
 * Computes the real-time order between transactions that share a key.
 *
 * @module
 */
import { EdgeList } from "./graph.ts";
import { addRealtimeOrder, type TransactionTimeline } from "./time_order.ts";

/**
 * A timeline that also records the keys that each transaction accesses. The
 * keys of transaction `t` are `key.subarray(start[t], start[t + 1])`.
 */
interface Keyed extends TransactionTimeline {
  readonly start: Int32Array;
  readonly key: Int32Array;
  readonly keys: readonly unknown[];
}

/**
 * Adds an edge from each committed transaction to the transactions that access
 * one of its keys and were invoked after it completed. Edges that follow by
 * transitivity are omitted.
 *
 * @param label the label of the new edges
 * @param isVertex 1 for each transaction that committed or may have committed
 */
export function addKeyRealtimeOrder(
  { count, status, events, start, key, keys }: Keyed,
  edges: EdgeList,
  label: number,
  isVertex: Uint8Array,
): void {
  const eventsOf = keys.map((): number[] => []);
  for (const event of events) {
    const t = event < 0 ? ~event : event;
    if (isVertex[t] === 0) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      const keyEvents = eventsOf[key[m]];
      if (keyEvents.at(-1) !== event) keyEvents.push(event);
    }
  }
  // For each key, the transactions that access it are renumbered from 0.
  const numberOf = new Int32Array(count);
  for (const keyEvents of eventsOf) {
    const txnOf = Int32Array.from(keyEvents.filter((event) => event >= 0));
    txnOf.forEach((t, n) => numberOf[t] = n);
    const order = new EdgeList();
    const timeline = {
      count: txnOf.length,
      status: Uint8Array.from(txnOf, (t) => status[t]),
      events: Int32Array.from(
        keyEvents,
        (event) => event < 0 ? ~numberOf[~event] : numberOf[event],
      ),
    };
    const allVertices = new Uint8Array(txnOf.length).fill(1);
    addRealtimeOrder(timeline, order, label, allVertices);
    edges.pushAll(order, txnOf);
  }
}
