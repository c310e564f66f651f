/**
 * Defines the consistency models for which the list checker is complete, which
 * means that a history satisfies the model if no anomaly is found. Any other
 * model is reported as satisfied if a stronger model is satisfied, and as
 * undecided otherwise.
 *
 * @module
 */
import { type Anomalies } from "../../findings/anomalies.ts";
import {
  prohibitedAnomalies,
  weakerThan,
} from "../../dependencies/consistency_models.ts";

/** The models that allow every cycle with more than one rw edge. */
export const consistentViews: ReadonlySet<string> = new Set([
  "PL-2+",
  "parallel-snapshot-isolation",
]);

/** The models that a history may violate even if no anomaly is found. */
const undecidable: ReadonlySet<string> = new Set([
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

/**
 * Per-key session guarantees, which are decided only if the history has no
 * causal anomalies.
 */
const perKeyGuarantees: ReadonlySet<string> = new Set([
  "monotonic-reads",
  "read-your-writes",
]);

/**
 * Checks whether a model may be violated even though no prohibited anomaly was
 * found.
 */
export const isUndecided = (model: string, anomalies: Anomalies): boolean =>
  undecidable.has(model) ||
  perKeyGuarantees.has(model) &&
    anomalies.hasAny(prohibitedAnomalies(["causal"]));

/** The models that can be decided completely, from weakest to strongest. */
const decided = [
  "causal",
  "PL-2+",
  "parallel-snapshot-isolation",
  "PL-SI",
  "PL-3",
  "strong-session-serializable",
  "PL-SS",
];

/**
 * Returns the weakest decidable model that is stronger than the given model.
 */
export const strongerDecidableModel = (model: string): string | undefined =>
  decided.find((candidate) =>
    candidate !== model && weakerThan([candidate]).has(model)
  );
