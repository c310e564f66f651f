/**
 * Which models of lists hold if no anomaly speaks against them. Others hold where a
 * stronger one does; else there is no verdict.
 *
 * @module
 */
import { type Anomalies } from "../../findings/anomalies.ts";
import {
  prohibitedAnomalies,
  weakerThan,
} from "../../dependencies/consistency_models.ts";

/** They ask for no more than that no cycle has a single rw edge. */
export const consistentViews: ReadonlySet<string> = new Set([
  "PL-2+",
  "parallel-snapshot-isolation",
]);

const open: ReadonlySet<string> = new Set([
  "PL-2L",
  "PL-3U",
  "PL-CS",
  "PL-MSR",
  "PRAM",
  "linearizable",
  "monotonic-writes",
  "prefix",
  "sequential",
  "update-atomic",
  "writes-follow-reads",
]);

/** What sessions are promised of single keys: decided if all else is right. */
const keyByKey: ReadonlySet<string> = new Set([
  "monotonic-reads",
  "read-your-writes",
]);

/** Whether a model may not hold though nothing that it rules out was found. */
export const isOpen = (model: string, anomalies: Anomalies): boolean =>
  open.has(model) ||
  keyByKey.has(model) && anomalies.hasAny(prohibitedAnomalies(["causal"]));

/** From weak to strong. */
const decided = [
  "causal",
  "PL-2+",
  "parallel-snapshot-isolation",
  "PL-SI",
  "PL-3",
  "strong-session-serializable",
  "PL-SS",
];

/** The weakest model that is decided and implies another one. */
export const decidedAbove = (model: string): string | undefined =>
  decided.find((it) => it !== model && weakerThan([it]).has(model));
