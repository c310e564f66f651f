/**
 * Selects the cause analysis for a run's workload.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type RunDocument } from "../run/document.ts";
import { explainCounter } from "./counters/counters.ts";
import { explainLog } from "./kafka.ts";
import { withLesson } from "./lesson_link.ts";
import { explainRegister } from "./registers/registers.ts";
import { explainAnomaly } from "./transactions.ts";
import { explainDuplicateId } from "./unique_ids.ts";
import { explainLostValue } from "./values/lost_values.ts";

/**
 * A function that adds a cause to a finding, or returns the finding unchanged
 * if it finds no cause.
 */
type Explainer = (run: RunDocument, finding: Finding) => Finding;

const explainers: ReadonlyMap<string, Explainer> = new Map([
  ["broadcast", explainLostValue],
  ["g-set", explainLostValue],
  ["g-counter", explainCounter],
  ["pn-counter", explainCounter],
  ["unique-ids", explainDuplicateId],
  ["kafka", explainLog],
  ["lin-kv", explainRegister],
  ["txn-list-append", explainAnomaly],
  ["txn-rw-register", explainAnomaly],
]);

/**
 * Adds a cause to a finding about incorrect replies, if the journal proves a
 * cause.
 */
export function explainByWorkload(run: RunDocument, finding: Finding): Finding {
  const explained = explainers.get(run.workload)?.(run, finding) ?? finding;
  return withLesson(run.workload, explained);
}
