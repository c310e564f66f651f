/**
 * Adds to a run's findings the causes that its messages and faults prove.
 *
 * @module
 */
import {
  completeFindings,
  type Draft,
  type Finding,
} from "../../checkers/findings/finding.ts";
import { type RunDocument } from "../run/document.ts";
import { tellCounters } from "./counters.ts";
import { tellLogs } from "./kafka.ts";
import { tellLostValues } from "./lost_values.ts";
import { tellTransactions } from "./transactions.ts";
import { tellIds } from "./unique_ids.ts";

/** A function that adds a cause to a finding, or returns it unchanged. */
type Explainer = (run: RunDocument) => (finding: Finding) => Draft;

const explainers: ReadonlyMap<string, Explainer> = new Map([
  ["broadcast", tellLostValues],
  ["g-set", tellLostValues],
  ["g-counter", tellCounters],
  ["pn-counter", tellCounters],
  ["unique-ids", tellIds],
  ["kafka", tellLogs],
  ["txn-list-append", tellTransactions],
  ["txn-rw-register", tellTransactions],
]);

/** Findings about missing replies. The explainers only cover wrong replies. */
const RECOVERY_TYPES: ReadonlySet<string> = new Set(["stuck", "late-recovery"]);

/** Returns the findings of a run with their causes. */
export function diagnose(run: RunDocument): readonly Finding[] {
  const { workload, findings } = run;
  if (findings.length === 0) return findings;
  const explain = explainers.get(workload)?.(run);
  return completeFindings(
    findings.map((finding) =>
      explain === undefined || RECOVERY_TYPES.has(finding.type)
        ? finding
        : explain(finding)
    ),
  );
}
