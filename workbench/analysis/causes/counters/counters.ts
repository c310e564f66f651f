/**
 * Explains why a read of a counter is wrong.
 *
 * @module
 */
import { type Finding, inHistoryOrder } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { explainFromPeers } from "./in_memory.ts";
import { explainFromStore } from "./in_store.ts";
import { explainByMerge } from "./merges.ts";
import { explainByReset } from "./resets.ts";
import { wrongReadOf } from "./wrong_read.ts";

/**
 * The types of cause that the checker reports but that describe only a symptom.
 * The journal may reveal the underlying cause.
 */
const REFINABLE_CAUSES: ReadonlySet<string> = new Set([
  "only-own-adds",
  "applied-twice",
]);

/**
 * Adds a cause to a finding about an incorrect read, if a cause accounts for
 * the difference between the returned and the expected value.
 */
export function explainCounter(run: RunDocument, finding: Finding): Finding {
  if (finding.cause && !REFINABLE_CAUSES.has(finding.cause.type)) {
    return finding;
  }
  const wrong = wrongReadOf(run, finding);
  if (wrong === undefined) return finding;
  const explanation = run.services.length > 0
    ? explainFromStore(wrong) ?? explainByReset(wrong)
    : explainFromPeers(wrong) ?? explainByMerge(wrong);
  if (explanation === undefined) return finding;
  const { cause, steps } = explanation;
  // Keep only the steps about the read, because the checker's other steps and
  // remarks support the cause that is being replaced.
  const readSteps = finding.steps
    .filter(({ operation }) => operation === wrong.read.completed);
  return {
    ...finding,
    cause,
    steps: inHistoryOrder([...steps, ...readSteps]),
    remarks: undefined,
  };
}
