/**
 * Defines the consistency models for which the list checker is complete, which
 * means that a history satisfies the model if no anomaly is found. If no
 * anomaly is found for any other model, that model is reported as satisfied
 * only if the history satisfies a stronger, decidable model. Otherwise it is
 * reported as undecided.
 *
 * @module
 */
import { type Anomalies } from "../../../findings/anomalies.ts";
import {
  prohibitedAnomalies,
  weakerThan,
} from "../../dependencies/consistency_models.ts";

/**
 * The models that allow any dependency cycle that has more than one read-write
 * (rw) edge.
 */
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
 * The per-key session guarantees. The checker can confirm them only if the
 * history has no anomalies that causal consistency forbids.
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

/** The models for which the checker is complete, from weakest to strongest. */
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
