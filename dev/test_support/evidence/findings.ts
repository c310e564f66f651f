/**
 * Helpers for tests of the findings that a checker reports about a history.
 *
 * @module
 */
import assert from "node:assert/strict";
import {
  type Finding,
  formatFindings,
  isConsistent,
} from "@glomers/checkers/findings";
import { type CheckResult, type History } from "@glomers/checkers/history";
import { formatProblem, verifyFindings } from "./verify.ts";

/** Returns the types of a result's findings, in order. */
export function findingTypes({ findings = [] }: CheckResult): string[] {
  return findings.map(({ type }) => type);
}

/** Asserts that the history supports every statement of a result's findings. */
export function assertVerified(
  { findings = [] }: CheckResult,
  history: History,
): void {
  assert.deepEqual(verifyFindings(findings, history).map(formatProblem), []);
}

/** Verifies a result's findings, and returns the short form of each one. */
export function describeFindings(
  result: CheckResult,
  history: History,
): string {
  assertVerified(result, history);
  const { findings = [] } = result;
  return findings.flatMap((finding) => formatFindings([finding])).join("\n");
}

/** Returns the first finding of a result after verifying all of them. */
export function firstVerified(result: CheckResult, history: History): Finding {
  const { findings = [] } = result;
  assert.ok(isConsistent(result), "the explanation matches the findings");
  assertVerified(result, history);
  assert.ok(findings.length > 0, "the result has a finding");
  return findings[0];
}

/** Formats findings in full under their titles, for a snapshot. */
export function formatCases(
  cases: Iterable<readonly [string, Finding]>,
): string {
  return Array.from(
    cases,
    ([title, finding]) =>
      `# ${title}\n${
        formatFindings([finding], { verbose: true }).join("\n")
      }\n`,
  ).join("\n");
}
