/**
 * Splits transactions into parts, for the models of single objects. These models do
 * not define transactions, but under any interpretation a transaction's accesses to
 * each key, and its individual operations, must fit their order.
 *
 * | model        | what must have an order                                     |
 * | ------------ | ----------------------------------------------------------- |
 * | linearizable | all that was done to a key, in real time: it holds if it    |
 * |              | holds for each key (Herlihy and Wing, TOPLAS 1990)          |
 * | sequential   | all reads and writes, as each process made them (Lamport,   |
 * |              | IEEE Transactions on Computers 1979)                        |
 *
 * @module
 */
import { type Anomalies } from "../findings/anomalies.ts";
import {
  canonical,
  prohibitedAnomalies,
} from "../dependencies/consistency_models.ts";
import { IntList } from "../dependencies/graph.ts";
import { type Transactions } from "./transactions.ts";

interface Reading {
  readonly parts: "keys" | "operations";
  /** The model that the parts must satisfy. */
  readonly model: string;
  /** The anomaly that a violation is reported as. */
  readonly anomaly: string;
}

const readings: Readonly<Record<string, Reading>> = {
  linearizable: {
    parts: "keys",
    model: "strong-partition-serializable",
    anomaly: "realtime-order-violation",
  },
  sequential: {
    parts: "operations",
    model: "strong-session-serializable",
    anomaly: "program-order-violation",
  },
};

/** These anomalies, each with the property that Elle ignores. */
export const disorders: Readonly<Record<string, string>> = {
  "realtime-order-violation": "single keys in real time",
  "program-order-violation": "single reads and writes in their order",
};

/**
 * Adds the anomalies of the parts, if a model of single objects is requested.
 *
 * @param judge returns the anomalies of transactions under a model
 */
export function findDisorder(
  txns: Transactions,
  model: string,
  anomalies: Anomalies,
  judge: (txns: Transactions, model: string) => Anomalies,
): void {
  const reading = readings[canonical(model)];
  if (reading === undefined) return;
  const found = judge(split(txns, reading.parts), reading.model);
  const type = reading.anomaly;
  const prohibited = prohibitedAnomalies([reading.model]);
  for (const name of found.counts.keys()) {
    if (!prohibited.has(name)) continue;
    const evidence = found.evidence([name]);
    found.of(name).forEach((instance, i) => {
      const picture = evidence[i]?.kind === "cycle"
        ? { evidence: { ...evidence[i], anomaly: type } }
        : {};
      anomalies.add(type, () => ({ ...instance, type, ...picture }));
    });
  }
}

/** Turns each part into a transaction that is concurrent with the other parts. */
function split(txns: Transactions, by: Reading["parts"]): Transactions {
  const { count, key, list, elements } = txns;
  const wholes = new IntList();
  const start = new IntList();
  /** The micro-operations, part by part. */
  const order = new IntList();
  /** The parts of `t` are `first[t]` .. `first[t+1]`. */
  const first = new Int32Array(count + 1);
  for (let t = 0; t < count; t++) {
    const all = Array.from(
      { length: txns.start[t + 1] - txns.start[t] },
      (_, i) => txns.start[t] + i,
    );
    const parts = by === "keys"
      ? Map.groupBy(all, (m) => key[m]).values()
      : all.map((m) => [m]);
    for (const part of parts) {
      wholes.push(t);
      start.push(order.length);
      for (const m of part) order.push(m);
    }
    first[t + 1] = wholes.length;
  }
  start.push(order.length);
  const events = new IntList();
  for (const event of txns.events) {
    const t = event < 0 ? ~event : event;
    for (let part = first[t]; part < first[t + 1]; part++) {
      events.push(event < 0 ? ~part : part);
    }
  }
  const lists = new IntList();
  const shown = new IntList();
  for (const m of order.view()) {
    lists.push(shown.length);
    for (let i = list[m]; i < list[m + 1]; i++) shown.push(elements[i]);
  }
  lists.push(shown.length);
  const whole = wholes.view();
  const inOrder = (of: Int32Array) => order.view().map((m) => of[m]);
  return {
    ...txns,
    count: whole.length,
    ops: Array.from(whole, (t) => txns.ops[t]),
    invocations: Array.from(whole, (t) => txns.invocations[t]),
    status: Uint8Array.from(whole, (t) => txns.status[t]),
    events: events.view(),
    start: start.view(),
    isWrite: Uint8Array.from(order.view(), (m) => txns.isWrite[m]),
    key: inOrder(key),
    version: inOrder(txns.version),
    list: lists.view(),
    elements: shown.view(),
  };
}
