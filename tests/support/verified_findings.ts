/**
 * Helpers for tests of the findings that a checker reports about a history.
 *
 * @module
 */
import assert from "node:assert/strict";
import { formatFindings } from "../../checkers/findings/text.ts";
import { type History } from "../../checkers/history.ts";
import { type CheckResult } from "../../checkers/result.ts";
import { formatProblem, verifyFindings } from "../evidence/verify.ts";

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
