/**
 * Limits the time of a check, and reports how far the check got.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { unknownResult } from "../findings/unknown_result.ts";
import { type CheckResult, combine } from "../findings/result.ts";
import { untilDeadline, withDeadline } from "../history/util/deadline.ts";

/** The time that a check may take. */
export interface TimeLimit {
  /** The limit in seconds, or 0 for none. */
  readonly seconds: number;
  /** Returns the seconds so far. It is called throughout every long search. */
  readonly elapsed: () => number;
}

/**
 * Runs a check. If the limit ends any of its searches, the verdict is unknown
 * unless a violation was proven.
 */
export function withTimeLimit(
  { seconds, elapsed }: TimeLimit,
  check: () => CheckResult,
): CheckResult {
  let isReached = false;
  const result = withDeadline(
    () => isReached = elapsed() >= (seconds || Infinity),
    () => untilDeadline<CheckResult>(check, () => ({ valid: "unknown" })),
  );
  if (!isReached) return result;
  const headline = `The check reached its time limit of ${seconds} s`;
  const text = `${describeCoverage(result)} To go on, run check with a ` +
    "higher --time-limit (0 for none), or check fewer keys or a weaker model.";
  if (result.valid !== false) {
    return combine(unknownResult("time-limit", headline, text), result);
  }
  const note = `${headline}, so there may be more violations. ${text}`;
  return { ...result, notes: [note, ...result.notes ?? []] };
}

function describeCoverage(
  { valid, details = {}, isolation }: CheckResult,
): string {
  if (valid === true) {
    return "The requested model passed, but the checks of other levels or " +
      "other readings of the file did not finish.";
  }
  const { keyCount, undecided } = details;
  if (typeof keyCount === "number" && Array.isArray(undecided)) {
    const decided = keyCount - undecided.length;
    return `It decided ${decided} of ${counted(keyCount, "key")}.`;
  }
  return isolation === undefined
    ? "It read the whole history, but the search did not finish."
    : "The table of isolation levels shows what was decided.";
}
