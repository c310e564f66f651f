/**
 * Broken transactional nodes, each with the anomaly that reveals its bug.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import * as nodes from "./txn_nodes.ts";

export type Workload = "txn-list-append" | "txn-rw-register";

export interface BrokenNode {
  readonly node: () => Program;
  readonly anomaly: string;
  /** A weak model that the anomaly rules out. */
  readonly breaks: string;
  /** A strong model that the node still satisfies. */
  readonly keeps?: string;
  readonly flags?: string;
}

const byWorkload: Readonly<Record<Workload, readonly BrokenNode[]>> = {
  "txn-list-append": [
    { node: nodes.torn, anomaly: "G0", breaks: "read-uncommitted" },
    { node: nodes.isolated, anomaly: "G0", breaks: "read-uncommitted" },
    { node: nodes.torn, anomaly: "G1b", breaks: "read-committed" },
    { node: nodes.torn, anomaly: "G1c", breaks: "read-committed" },
    {
      node: nodes.dirtyReads,
      anomaly: "dirty-update",
      breaks: "read-committed",
    },
    {
      node: nodes.eagerRetries,
      anomaly: "duplicate-elements",
      breaks: "read-uncommitted",
    },
    {
      node: nodes.lostUpdates,
      anomaly: "incompatible-order",
      breaks: "read-committed",
    },
    {
      node: nodes.lostUpdates,
      anomaly: "lost-update",
      breaks: "cursor-stability",
    },
  ],
  "txn-rw-register": [
    {
      node: nodes.torn,
      anomaly: "G0",
      breaks: "read-uncommitted",
      // The write order is only observable when a transaction reads a key and
      // then writes it.
      flags: "--time-limit 3 --max-txn-length 8",
    },
    { node: nodes.torn, anomaly: "G1b", breaks: "read-committed" },
    { node: nodes.torn, anomaly: "G1c", breaks: "read-committed" },
    {
      node: nodes.lostUpdates,
      anomaly: "lost-update",
      breaks: "cursor-stability",
      keeps: "causal-cerone",
    },
  ],
};

const commonNodes: readonly BrokenNode[] = [
  {
    node: nodes.dirtyReads,
    anomaly: "G1a",
    breaks: "read-committed",
    keeps: "read-uncommitted",
  },
  {
    node: nodes.forgetful,
    anomaly: "internal",
    breaks: "read-atomic",
    keeps: "read-committed",
  },
  {
    node: nodes.fractured,
    anomaly: "G-single-item",
    breaks: "consistent-view",
    flags: "--time-limit 20 --key-count 4",
    keeps: "read-committed",
  },
  {
    node: nodes.longForks,
    anomaly: "G-nonadjacent-item",
    breaks: "snapshot-isolation",
    keeps: "causal-cerone",
  },
  {
    node: nodes.writeSkew,
    anomaly: "G2-item",
    breaks: "serializable",
    keeps: "strong-snapshot-isolation",
    flags: "--time-limit 3 --key-count 3",
  },
  {
    node: nodes.jumpingReplicas,
    anomaly: "G-single-item-process",
    breaks: "strong-session-serializable",
    keeps: "serializable",
  },
  {
    node: nodes.laggingReplicas,
    anomaly: "G-single-item-realtime",
    breaks: "strict-serializable",
    keeps: "strong-session-serializable",
  },
];

export function brokenNodesOf(workload: Workload): BrokenNode[] {
  return [...commonNodes, ...byWorkload[workload]];
}
