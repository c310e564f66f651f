/**
 * Decides which findings help a reader to understand another finding.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type Finding } from "./finding.ts";

/** The types of finding that mean that a node could not do its work. */
const EXPLANATORY_TYPES: ReadonlySet<string> = new Set([
  "error",
  "exception",
  "malformed-message",
  "malformed-reply",
  "misaddressed-reply",
  "no-handler",
  "unsent-collection",
  "unterminated-line",
]);

/**
 * The types of finding that count requests across the whole run. Their
 * operations are only examples.
 */
const SUMMARY_TYPES: ReadonlySet<string> = new Set([
  "late-reply",
  "never-ok",
  "unavailable",
]);

/** Checks whether a finding, such as an exception, can account for any other. */
export function mayExplainOthers({ type }: Pick<Finding, "type">): boolean {
  return EXPLANATORY_TYPES.has(type);
}

/**
 * Checks whether a finding may explain `first`, or concerns the same
 * operations, key or value.
 */
export function isRelated(finding: Finding, first: Finding): boolean {
  if (mayExplainOthers(finding)) return true;
  if (SUMMARY_TYPES.has(finding.type)) return false;
  const operations = new Set(first.operations);
  if (finding.operations.some((index) => operations.has(index))) return true;
  // The same value under two keys is a coincidence.
  return first.key !== undefined || finding.key !== undefined
    ? stringifyJson([finding.key]) === stringifyJson([first.key])
    : first.subject !== undefined &&
      finding.subject?.value === first.subject.value;
}
