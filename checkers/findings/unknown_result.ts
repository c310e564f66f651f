/**
 * Builds results that have the verdict "unknown" and explain why.
 *
 * @module
 */
import { type CheckResult } from "./result.ts";
import { say } from "./sentence.ts";
import { describedDraft } from "./build.ts";
import { reported } from "./stories.ts";
import { type FindingType } from "./finding_kinds.ts";

/**
 * Returns an unknown verdict with one anomaly of the given type.
 *
 * @param operations the indices of the events that the text refers to
 */
export function unknownResult(
  type: FindingType,
  headline: string,
  text: string,
  operations: readonly number[] = [],
): CheckResult {
  const draft = describedDraft(type, { headline: say`${headline}` }, text);
  return {
    valid: "unknown",
    ...reported([{ type, count: 1, drafts: [{ ...draft, operations }] }]),
  };
}
