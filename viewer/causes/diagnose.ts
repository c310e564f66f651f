/**
 * Adds to a run's findings the bugs and causes that its journal and logs prove.
 *
 * @module
 */
import {
  completeFindings,
  type Draft,
  type Finding,
} from "../../checkers/findings/finding.ts";
import { type LoggedProblem } from "../../checkers/run/logged.ts";
import { withProtocolBugs } from "./protocol/rank.ts";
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

/** The findings of a run with their causes, and notes about other bugs. */
export interface Diagnosis {
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
}

/** Analyzes a run whose findings come straight from its verdict. */
export function diagnose(
  run: RunDocument,
  logged: readonly LoggedProblem[] = [],
): Diagnosis {
  const explain = run.findings.length === 0
    ? undefined
    : explainers.get(run.workload)?.(run);
  const { drafts, notes } = withProtocolBugs(
    run,
    logged,
    explain ?? ((finding) => finding),
  );
  return { findings: completeFindings(drafts), notes };
}
