/**
 * Decides which findings help a reader to understand another finding.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type Finding } from "./finding.ts";
import { traitsOf } from "./finding_kinds.ts";

/**
 * Checks whether a finding may explain `first`, or concerns the same
 * operations, key or value.
 */
export function isRelated(finding: Finding, first: Finding): boolean {
  const { explainsOthers, isSummary } = traitsOf(finding);
  if (explainsOthers) return true;
  if (isSummary) return false;
  const operations = new Set(first.operations);
  if (finding.operations.some((index) => operations.has(index))) return true;
  // The same value under two keys is a coincidence.
  return first.key !== undefined || finding.key !== undefined
    ? stringifyJson([finding.key]) === stringifyJson([first.key])
    : first.subject !== undefined &&
      finding.subject?.value === first.subject.value;
}
