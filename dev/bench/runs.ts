/**
 * Helpers for benchmarks that inspect a run.
 *
 * @module
 */
import { type TestResult } from "@glomers/cluster";

/** Returns the result of a valid run, and throws for any other verdict. */
export function valid<R extends Pick<TestResult, "valid" | "explanation">>(
  result: R,
): R {
  if (result.valid !== true) throw new Error(result.explanation.join("\n"));
  return result;
}
