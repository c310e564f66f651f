/**
 * Connects the verifier to the product: collects the findings of a run or a
 * checked history, and verifies them.
 *
 * @module
 */
import { type Finding, isConsistent } from "@glomers/checkers/findings";
import { slowestStory } from "@glomers/analysis/queries";
import type { CheckedHistory, CompletedRun } from "../corpus/cases.ts";
import { type Problem, verifyFindings } from "@glomers/test-support/evidence";

export type CaseResult = CompletedRun | CheckedHistory;

/**
 * Returns the findings that a user sees. A valid run shows its slowest value.
 */
export function findingsIn(outcome: CaseResult): readonly Finding[] {
  const { findings = [] } = outcome.result;
  if (findings.length > 0 || !("document" in outcome)) return findings;
  const slowest = slowestStory(outcome.document);
  return slowest === undefined ? [] : [slowest];
}

/** Returns the problems of an outcome's findings and results. */
export function verifyOutcome(outcome: CaseResult): Problem[] {
  const journal = "events" in outcome ? outcome.events : undefined;
  return [
    ...inconsistencies(outcome),
    ...verifyFindings(findingsIn(outcome), outcome.history, journal),
  ];
}

function inconsistencies({ result }: CaseResult): Problem[] {
  const results = "seed" in result
    ? {
      run: result,
      workload: result.workload,
      availability: result.availability,
      stats: result.stats,
    }
    : { check: result };
  return Object.entries(results)
    .filter(([, part]) => !isConsistent(part))
    .map(([name, { explanation = [] }]) => ({
      rule: "inconsistent",
      where: `the ${name} result`,
      text: explanation[0] ?? "",
      reason: "its explanation is not derived from its findings",
    }));
}
