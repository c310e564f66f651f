/**
 * Unknown verdicts that name their cause.
 *
 * @module
 */
import { type CheckResult } from "../result.ts";
import { say } from "../findings/sentence.ts";
import { toldStory } from "../findings/build.ts";

/** Returns an Unknown verdict with one anomaly of the given type. */
export function unknownResult(
  type: string,
  headline: string,
  text: string,
): CheckResult {
  return {
    valid: "unknown",
    anomalies: [{ type, count: 1, explanation: [text] }],
    explanation: [text],
    stories: [toldStory(type, { headline: say`${headline}` }, text)],
  };
}
