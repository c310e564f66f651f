/**
 * Extends a run's findings with the bugs and causes that can be proven from its
 * journal and logs.
 *
 * @module
 */
import { completeFindings, type Finding } from "@glomers/checkers/findings";
import { type LoggedProblem } from "@glomers/checkers/run";
import { explainByIsolation } from "./no_communication.ts";
import { withProtocolBugs } from "./protocol/rank.ts";
import { type RunDocument } from "../run/document.ts";
import { explainLostValue } from "./values/lost_values.ts";

/** The findings of a run with their causes, and notes about other bugs. */
export interface Diagnosis {
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
  /** The notes that are unlikely to explain a failure. */
  readonly minorNotes: readonly string[];
}

/**
 * Adds causes and protocol bugs to the findings that the checkers reported for
 * a run.
 */
export function diagnose(
  run: RunDocument,
  logged: readonly LoggedProblem[] = [],
): Diagnosis {
  const { drafts, ...notes } = withProtocolBugs(
    run,
    logged,
    (finding) => explainByIsolation(run, explainLostValue(run, finding)),
  );
  return { findings: completeFindings(drafts), ...notes };
}
